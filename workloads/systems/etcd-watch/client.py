"""A client of etcd's watches for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "f": "watch", "value": {"after": 41}}
    <- {"id": 7, "type": "ok"}
    -> {"id": 8, "f": "poll"}
    <- {"id": 8, "type": "ok", "value": [{"key": "k1", "value": "v7", "revision": 42}]}

It implements the model `change-feed`. It talks only to its own node, through the JSON gateway.
"""

import json
import os
import socket
import sys
from base64 import b64decode, b64encode
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from select import select

HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)
POLL_SECONDS = 0.02
# A poll stops reading when it has a whole line. The rest stays in the connection, so that a slow watcher slows down etcd's stream.
READ_BYTES = 256 * 1024


class NoEffect(Exception):
    pass


def encode(text):
    return b64encode(text.encode()).decode()


def decode(text):
    return b64decode(text).decode()


def connect():
    try:
        return socket.create_connection((HOST, int(PORT)))
    except OSError as error:
        raise NoEffect(error)


def post(path, **body):
    with closing(HTTPConnection(HOST)) as link:
        link.sock = connect()
        link.request("POST", "/v3/" + path, json.dumps(body))
        response = link.getresponse()
        result = json.loads(response.read())
    if response.status == 200:
        return result
    if "has been compacted" in result.get("message", ""):
        raise NoEffect("history-gone")
    raise OSError(result.get("message"))


def revision_of(result):
    return int(result["header"]["revision"])


class Watch:
    """A stream of JSON lines. HTTP/1.0 has no chunks, so the lines can be read from the socket as they arrive."""

    def __init__(self, after):
        request = {"key": encode("\0"), "range_end": encode("\0"), "progress_notify": True}
        if after is not None:
            request["start_revision"] = after + 1
        body = json.dumps({"create_request": request})
        self.link, self.rest = connect(), b""
        self.link.sendall(f"POST /v3/watch HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        # The response to `watch` must wait until etcd has created the watch.
        while b"\n" not in self.rest.partition(b"\r\n\r\n")[2]:
            self.receive()
        created, self.rest = self.rest.partition(b"\r\n\r\n")[2].split(b"\n", 1)
        if not self.result_of(created).get("created"):
            raise NoEffect(created.decode())

    def receive(self):
        data = self.link.recv(READ_BYTES)
        if not data:
            raise NoEffect("the stream has ended")
        self.rest += data

    def result_of(self, line):
        result = json.loads(line).get("result")
        if result and result.get("compact_revision"):
            raise NoEffect("history-gone")
        if result is None or result.get("canceled"):
            raise NoEffect(line.decode())
        return result

    def poll(self):
        while b"\n" not in self.rest and select([self.link], [], [], POLL_SECONDS)[0]:
            self.receive()
        events = []
        while b"\n" in self.rest:
            line, rest = self.rest.split(b"\n", 1)
            try:
                result = self.result_of(line)
            except NoEffect:
                # The next poll reports the error.
                if events:
                    break
                raise
            self.rest = rest
            events += map(event_of, result.get("events", []))
            if "events" not in result:
                events.append({"progress": True, "revision": revision_of(result)})
        return events


def event_of(event):
    row = event["kv"]
    value = None if event.get("type") == "DELETE" else decode(row["value"])
    return {"key": decode(row["key"]), "value": value, "revision": int(row["mod_revision"])}


current = None


def watch(_, value):
    global current
    if current:
        current.link.close()
    current = Watch(value["after"])


def poll(*_):
    return current.poll()


def put(key, value):
    return {"revision": revision_of(post("kv/put", key=encode(key), value=encode(value)))}


def get(key, _):
    result = post("kv/range", key=encode(key))
    return {"value": decode(result["kvs"][0]["value"]) if "kvs" in result else None, "revision": revision_of(result)}


def delete(key, _):
    result = post("kv/deleterange", key=encode(key))
    return {"changed": "deleted" in result, "revision": revision_of(result)}


def request_of(f, key, value=None):
    if f == "delete":
        return {"request_delete_range": {"key": encode(key)}}
    return {"request_put": {"key": encode(key), "value": encode(value)}}


def txn(_, steps):
    result = post("kv/txn", success=[request_of(*step) for step in steps])
    changed = ["response_put" in one or "deleted" in one["response_delete_range"] for one in result["responses"]]
    return {"changed": changed, "revision": revision_of(result)}


def compact(_, value):
    post("kv/compaction", revision=value["before"])


WRITES = {"put": put, "delete": delete, "txn": txn}
OPERATIONS = {**WRITES, "get": get, "watch": watch, "poll": poll, "compact": compact, "status": lambda *_: {}}

for line in sys.stdin:
    call = json.loads(line)
    try:
        answer = {"type": "ok", "value": OPERATIONS[call["f"]](call.get("key"), call.get("value"))}
    except NoEffect as error:
        answer = {"type": "fail", "error": str(error)}
    except (OSError, HTTPException, ValueError) as error:
        answer = {"type": "info" if call["f"] in WRITES else "fail", "error": str(error)}
    print(json.dumps({"id": call["id"], **answer}), flush=True)
