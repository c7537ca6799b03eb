"""`queues send` sends jobs with each library, as its documentation says. Each job prints its name."""

import asyncio
import contextlib
import os
import sys
import uuid

import redis
import rq
from celery import Celery
from channels_redis.core import RedisChannelLayer

URL = os.environ["REDIS_URL"]
# RQ forks for each job. On a busy machine its queue would grow, and new jobs would wait for minutes.
MOST_WAITING = 10
app = Celery("queues", broker=f"{URL}/1")
app.conf.worker_redirect_stdouts = False


def ran(job: str) -> None:
    """Be a job."""
    print(f"ran {job}", flush=True)


task = app.task(ran, name="ran")


async def send() -> None:
    """Send some jobs a second, and print those that were accepted."""
    queue, layer = rq.Queue(connection=redis.from_url(URL)), RedisChannelLayer([f"{URL}/2"], capacity=1000)
    while True:
        for kind in ("rq", "celery", "channels"):
            job = f"{kind}-{uuid.uuid4().hex}"
            with contextlib.suppress(Exception):  # as a request that fails
                if kind == "rq" and len(queue) >= MOST_WAITING:
                    continue
                if kind == "channels":
                    await layer.send("jobs", {"job": job})
                else:
                    queue.enqueue(ran, job) if kind == "rq" else task.delay(job)
                print(f"sent {job}", flush=True)
        await asyncio.sleep(0.5)


async def receive() -> None:
    """Be the worker of the channel."""
    layer = RedisChannelLayer([f"{URL}/2"])
    while True:
        ran((await layer.receive("jobs"))["job"])


def main() -> None:
    """Run `send` or `receive`."""
    asyncio.run({"send": send, "receive": receive}[sys.argv[1]]())
