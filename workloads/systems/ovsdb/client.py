"""Sets in OVSDB (RFC 7047), with one row for each element. `select` merges the rows of a repeated insert.

A read also inserts a row, so that it goes through Raft. With `leader`, it is read-only instead, and counts only if the
server reports that it is the connected leader both before and after the read.
"""

import json
import os
import socket
import sys


def transact(link, database, *operations):
    link.sendall(json.dumps({"id": 0, "method": "transact", "params": [database, *operations]}).encode())
    text = ""
    while True:
        try:
            message, end = json.JSONDecoder().raw_decode(text)
        except ValueError:
            if not (chunk := link.recv(65536)):
                raise OSError("connection closed")
            text += chunk.decode()
            continue
        text = text[end:]
        if message["id"] != 0:
            continue  # An inactivity probe, which our request has already satisfied.
        for part in [message, *(message.get("result") or [])]:
            if part.get("error"):
                raise OSError(part["error"])
        return message["result"][0].get("rows")


def select(table, column, value, columns):
    return {"op": "select", "table": table, "where": [[column, "==", value]], "columns": columns}


def insert(key, value):
    return {"op": "insert", "table": "elements", "row": {"key": key, "value": value}}


def is_leader(link):
    rows = transact(link, "_Server", select("Database", "name", "sets", ["leader", "connected"]))
    return rows == [{"leader": True, "connected": True}]


def do(link, f, key=None, value=None):
    if f == "status":
        return {"type": "ok", "value": {"leader": is_leader(link)}}
    if f == "add":
        transact(link, "sets", insert(key, value))
        return {"type": "ok"}
    query = select("elements", "key", key, ["value"])
    if "leader" in sys.argv:
        before, rows, after = is_leader(link), transact(link, "sets", query), is_leader(link)
        if not (before and after):
            return {"type": "fail", "error": "not the leader"}
    else:
        rows = transact(link, "sets", query, insert("", ""))
    return {"type": "ok", "value": [row["value"] for row in rows]}


ALL = os.environ["ADDRESSES"].split(",")
address, link = os.environ["ADDRESS"], None
for line in sys.stdin:
    call = json.loads(line)
    number = call.pop("id")
    if call["f"] == "status" and address != os.environ["ADDRESS"]:
        address, link = os.environ["ADDRESS"], None
    try:
        link = link or socket.create_connection(address.rsplit(":", 1))
        answer = do(link, **call)
    except OSError as error:
        answer = {"type": "info" if link else "fail", "error": str(error)}
        link = None
    print(json.dumps({"id": number, "node": address, **answer}), flush=True)
    if answer.get("error") == "not the leader":
        address, link = ALL[ALL.index(address) - 1], None
