"""A web service that shows its notes, and a worker that adds the uploads that are named in a queue."""

import json
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import psycopg2
import redis

database = psycopg2.connect(os.environ["DATABASE_URL"])
database.autocommit = True
cursor = database.cursor()
cursor.execute("create table if not exists notes (text text)")


class Notes(BaseHTTPRequestHandler):
    def do_GET(self):
        cursor.execute("select text from notes order by 1")
        page = [[text for (text,) in cursor], os.environ["TITLE"], os.environ["SECRET_KEY"]]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(page).encode())


if sys.argv[1] == "serve":
    HTTPServer(("", 8080), Notes).serve_forever()
while True:
    if job := redis.from_url(os.environ["QUEUE"]).blpop(["jobs"], 1):
        cursor.execute("insert into notes values (%s)", [Path("uploads", job[1].decode()).read_text()])
