"""A client of MongoDB's change streams for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "client": 3, "f": "watch", "value": {"after": "8265..."}}
    <- {"id": 7, "type": "ok"}
    -> {"id": 8, "client": 3, "f": "poll"}
    <- {"id": 8, "type": "ok", "value": [{"key": "k1", "value": "v7", "token": "8266..."}]}

It implements the model `change-feed` with resume tokens. Reads and writes go to the primary, and a watch to the client's own node.
"""

import json
import os
import socket
import sys
import time
from threading import Lock, Thread

from pymongo import MongoClient
from pymongo.errors import PyMongoError
from pymongo.read_concern import ReadConcern

NODES = {address: f"n{at + 1}" for at, address in enumerate(os.environ["ADDRESSES"].split(","))}
PROXIES = {node: address.rsplit(":", 1) for address, node in NODES.items()}
# The driver connects to the members by name. Whitewater can only lose messages that go through ADDRESSES.
resolve = socket.getaddrinfo
socket.getaddrinfo = lambda host, port, *rest, **named: resolve(*PROXIES.get(host, (host, port)), *rest, **named)

POLL_SECONDS, POLL_EVENTS = 0.1, 1000
CHANGE_STREAM_HISTORY_LOST = 286

cluster = MongoClient(list(PROXIES), w="majority", serverSelectionTimeoutMS=600_000, heartbeatFrequencyMS=500, maxPoolSize=None)
direct = {node: MongoClient(node, directConnection=True, serverSelectionTimeoutMS=500, maxPoolSize=None) for node in PROXIES}
items = cluster.own.items
# The id of the request that each client waits for, and each client's stream.
awaited, streams = {}, {}
printing = Lock()


def write(f, key, value=None, session=None):
    if f == "delete":
        return items.delete_one({"_id": key}, session=session).deleted_count == 1
    items.replace_one({"_id": key}, {"value": value}, upsert=True, session=session)
    return True


def single(call):
    # A deletion that finds nothing writes nothing, so a deposed primary may answer it. Only a linearizable read confirms it.
    while not write(call["f"], call["key"], call.get("value")):
        if get(call)["value"] is None:
            return {"changed": False}
    return {"changed": True}


def txn(call):
    def attempt(session):
        if awaited.get(call["client"]) != call["id"]:
            raise PyMongoError("Whitewater no longer waits for this transaction")
        return [write(*step, session=session) for step in call["value"]]

    with cluster.start_session() as session:
        return {"changed": session.with_transaction(attempt, ReadConcern("snapshot"))}


def get(call):
    linearizable = items.with_options(read_concern=ReadConcern("linearizable"))
    return {"value": (linearizable.find_one({"_id": call["key"]}, max_time_ms=5000) or {}).get("value")}


def close(call):
    # Closing waits for the old node, which may be down.
    if call["client"] in streams:
        Thread(target=streams.pop(call["client"]).close, daemon=True).start()


def watch(call):
    close(call)
    after = call["value"]["after"]
    own = direct[NODES[call["address"]]].own.items
    streams[call["client"]] = own.watch(resume_after=after and {"_data": after}, max_await_time_ms=20, batch_size=POLL_EVENTS)


def poll(call):
    stream, events = streams[call["client"]], []
    until = time.monotonic() + POLL_SECONDS
    while len(events) < POLL_EVENTS and time.monotonic() < until:
        change = stream.try_next()
        if change is None:
            if not stream.alive:
                raise PyMongoError("the stream has ended")
            # An empty batch has a token too.
            return events + [{"progress": True, "token": stream.resume_token["_data"]}]
        value = change.get("fullDocument", {}).get("value")
        events.append({"key": change["documentKey"]["_id"], "value": value, "token": change["_id"]["_data"]})
    return events


def status(call):
    node = NODES[call["address"]]
    state = direct[node].admin.command("isMaster")
    # The client forms the replica set, because not every image has MongoDB's shell.
    if node == "n1" and state.get("isreplicaset"):
        members = [{"_id": at, "host": name} for at, name in enumerate(PROXIES)]
        # A failover takes about 2 s instead of 10 s, so that a run has time for more of them.
        settings = {"electionTimeoutMillis": 2000, "heartbeatIntervalMillis": 500}
        direct[node].admin.command("replSetInitiate", {"_id": "own", "members": members, "settings": settings})
    return {"leader": state["ismaster"]} if "setName" in state else {}


WRITES = {"put": single, "delete": single, "txn": txn}
OPERATIONS = {**WRITES, "get": get, "watch": watch, "poll": poll, "status": status}


def serve(call):
    try:
        answer = {"type": "ok", "value": OPERATIONS[call["f"]](call)}
    except PyMongoError as error:
        is_gone = getattr(error, "code", None) == CHANGE_STREAM_HISTORY_LOST
        text = "history-gone" if is_gone else str(error).partition(", full error")[0]
        answer = {"type": "info" if call["f"] in WRITES else "fail", "error": text}
    with printing:
        print(json.dumps({"id": call["id"], **answer}), flush=True)


for line in sys.stdin:
    request = json.loads(line)
    if request["f"] == "close":
        awaited.pop(request["client"], None)
        close(request)
    else:
        awaited[request["client"]] = request["id"]
        Thread(target=serve, args=[request], daemon=True).start()
