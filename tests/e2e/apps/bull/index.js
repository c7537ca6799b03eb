const { randomUUID } = require("node:crypto");
const { setTimeout } = require("node:timers/promises");
const { Queue, Worker } = require("bullmq");

const connection = { url: process.env.REDIS_URL };
const queue = new Queue("jobs", { connection }).on("error", () => {});
new Worker("jobs", async (job) => console.log(`ran ${job.name}`), { connection }).on("error", () => {});

(async () => {
  for (;;) {
    const job = `bullmq-${randomUUID()}`;
    await queue.add(job, {}).then(() => console.log(`sent ${job}`), () => {});
    await setTimeout(500);
  }
})();
