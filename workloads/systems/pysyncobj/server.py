"""Serves the methods of a replicated object as POST /METHOD/ARGUMENT/... Usage: server.py NODE PEER..."""

import json
import os
import sys
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjConsumer, SyncObjException, replicated

REASONS = {code: name for name, code in vars(FAIL_REASON).items() if name.isupper()}


class Lists(SyncObjConsumer):
    def __init__(self):
        super().__init__()
        self.lists = {}

    @replicated
    def append(self, key, value):
        self.lists.setdefault(key, []).append(value)

    @replicated
    def read(self, key):
        return list(self.lists.get(key, []))


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        _, method, *arguments = map(unquote, self.path.split("/"))
        if method == "status":
            return self.respond(200, raft.getStatus())
        try:
            call = {"append": lists.append, "read": lists.read}[method]
            self.respond(200, call(*arguments, sync=True, timeout=60))
        except SyncObjException as error:
            self.respond(503, REASONS.get(error.errorCode, error.errorCode))

    def respond(self, status, result):
        body = json.dumps(result, default=str).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def handle(self):
        with suppress(ConnectionError):  # The client has timed out.
            super().handle()


def log_state(_, state):
    print(["follower", "candidate", "leader"][state], "in term", raft.raftCurrentTerm, flush=True)


os.makedirs("/data", exist_ok=True)
settings = SyncObjConf(
    journalFile="/data/journal",
    fullDumpFile="/data/dump",
    logCompactionMinEntries=int(os.environ["COMPACT_AFTER"]),
    onStateChanged=log_state,
)
node, *peers = [f"{name}:4321" for name in sys.argv[1:]]
lists = Lists()
raft = SyncObj(node, peers, settings, consumers=[lists])
ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("", 8080), Handler).serve_forever()
