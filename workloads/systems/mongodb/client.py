"""A MongoDB transaction client for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "client": 3, "f": "txn", "value": [["r", "k1", null], ["append", "k2", "v42"]]}
    <- {"id": 7, "type": "ok", "value": [["r", "k1", ["v3"]], ["append", "k2", "v42"]]}

  "ok"    the transaction was committed.
  "fail"  it was not committed, and never will be.
  "info"  the outcome is unknown. Use this when in doubt.
Transactions have no timeout of their own, because Whitewater decides how long each call may wait.
"""

import json
import os
import socket
import sys
import time
from threading import Lock, Thread

from pymongo import MongoClient, WriteConcern
from pymongo.errors import PyMongoError
from pymongo.read_concern import ReadConcern

NODES = {address: f"n{at + 1}" for at, address in enumerate(os.environ["ADDRESSES"].split(","))}
PROXIES = {node: address.rsplit(":", 1) for address, node in NODES.items()}
# The driver connects to the members by name. Whitewater can only lose messages that go through ADDRESSES.
resolve = socket.getaddrinfo
socket.getaddrinfo = lambda host, port, *rest, **named: resolve(*PROXIES.get(host, (host, port)), *rest, **named)

# The arguments are the read concern and the write concern of each transaction.
READ_CONCERN, W = sys.argv[1:]
CONCERNS = {"read_concern": ReadConcern(READ_CONCERN), "write_concern": WriteConcern(int(W) if W.isdigit() else W)}

cluster = MongoClient(list(PROXIES), serverSelectionTimeoutMS=600_000, heartbeatFrequencyMS=500, maxPoolSize=None)
direct = {node: MongoClient(node, directConnection=True, timeoutMS=1000) for node in PROXIES}
lists = cluster.own.lists
# The id of the request that each client waits for.
awaited = {}
printing = Lock()


def step(session, f, key, value):
    if f == "append":
        lists.update_one({"_id": key}, {"$push": {"items": value}}, upsert=True, session=session)
    else:
        value = (lists.find_one({"_id": key}, session=session) or {}).get("items")
    return [f, key, value]


def txn(call):
    has_tried_commit = False

    def attempt(session):
        nonlocal has_tried_commit
        results = []
        for one in call["value"]:
            if awaited.get(call["client"]) != call["id"]:
                raise PyMongoError("Whitewater no longer waits for this transaction")
            results.append(step(session, *one))
            time.sleep(call.get("pauseMs", 0) / 1000)
        has_tried_commit = True
        return results

    try:
        with cluster.start_session() as session:
            # The driver repeats an aborted transaction, and a commit without a response. MongoDB promises that both are safe.
            return {"type": "ok", "value": session.with_transaction(attempt, **CONCERNS)}
    except PyMongoError as error:
        return {"type": "info" if has_tried_commit else "fail", "error": str(error).partition(", full error")[0]}


def status(node):
    try:
        state = direct[node].admin.command("isMaster")
        # The client forms the replica set, because not every image has MongoDB's shell.
        if node == "n1" and state.get("isreplicaset"):
            members = [{"_id": at, "host": name} for at, name in enumerate(PROXIES)]
            # A failover takes about 2 s instead of 10 s, so that a run has time for more of them.
            settings = {"electionTimeoutMillis": 2000, "heartbeatIntervalMillis": 500}
            with MongoClient(node, directConnection=True) as first:
                first.admin.command("replSetInitiate", {"_id": "own", "members": members, "settings": settings})
        return {"type": "ok", "value": {"leader": state["ismaster"]} if "setName" in state else {}}
    except PyMongoError as error:
        return {"type": "fail", "error": str(error)}


def serve(call):
    answer = txn(call) if call["f"] == "txn" else status(NODES[call["address"]])
    with printing:
        print(json.dumps({"id": call["id"], **answer}), flush=True)


for line in sys.stdin:
    request = json.loads(line)
    if request["f"] == "close":
        awaited.pop(request["client"], None)
    else:
        awaited[request["client"]] = request["id"]
        Thread(target=serve, args=[request], daemon=True).start()
