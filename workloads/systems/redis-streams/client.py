"""A Redis Streams client for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "f": "send", "key": "k1", "value": "v42"}
    <- {"id": 7, "type": "ok", "value": "1700000000000-0"}
    -> {"id": 8, "f": "poll"}
    <- {"id": 8, "type": "ok", "value": {"k1": [["1700000000000-0", "v42"]]}}

Each key is a stream, and an entry's ID is its offset. Only `commit` acknowledges messages, so a failed poll consumes nothing.
"""

import json
import os
import sys
import time

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)
BATCH = 50
# A member takes over the messages that another member has held for this long.
CLAIM_AFTER_MS = 1000

# The timeout is below Whitewater's 1 s. Retries are off, because a repeated XADD would store its message twice.
db = redis.Redis(HOST, int(PORT), socket_timeout=0.8, retry=Retry(NoBackoff(), 0), decode_responses=True)
consumer = None


class Reader:
    """A consumer without a group, which remembers its own positions."""

    def __init__(self, keys, seek):
        self.after = {key: (seek == "end" and offsets(key)["last"]) or "0" for key in keys}

    def poll(self):
        found = dict(db.xread(self.after, BATCH))
        self.after.update({key: entries[-1][0] for key, entries in found.items()})
        return found


class Member:
    def __init__(self, keys, group):
        self.group, self.name, self.held = group, f"c{os.getpid()}", {key: [] for key in keys}
        for key in keys:
            try:
                db.xgroup_create(key, group, "0", mkstream=True)
            except redis.ResponseError as error:
                if "BUSYGROUP" not in str(error):
                    raise

    def poll(self):
        found = {key: db.xautoclaim(key, self.group, self.name, CLAIM_AFTER_MS, count=BATCH)[1] for key in self.held}
        for key, entries in db.xreadgroup(self.group, self.name, dict.fromkeys(self.held, ">"), BATCH):
            found[key] += entries
        for key, entries in found.items():
            self.held[key] += [offset for offset, _ in entries]
        return found

    def commit(self):
        for key, held in self.held.items():
            if held:
                db.xack(key, self.group, *held)
                held.clear()


def replace_consumer(new):
    global consumer
    consumer = new


def send(key, value):
    return db.xadd(key, {"value": value})


def poll():
    found = consumer.poll()
    return {key: [[offset, fields["value"]] for offset, fields in found[key]] for key in found if found[key]}


def offsets(key):
    first, last = db.pipeline().xrange(key, count=1).xrevrange(key, count=1).execute()
    return {"first": first[0][0] if first else None, "last": last[0][0] if last else None}


def committed(key, value):
    """The last entry before the oldest one that the group has not acknowledged."""
    name = value["group"]
    if not db.exists(key) or all(group["name"] != name for group in db.xinfo_groups(key)):
        return None
    groups, pending = db.pipeline().xinfo_groups(key).xpending(key, name).execute()
    delivered = next(group["last-delivered-id"] for group in groups if group["name"] == name)
    before = db.xrevrange(key, "(" + pending["min"] if pending["pending"] else delivered, count=1)
    return before[0][0] if before else None


def txn(value):
    """Runs the polls, and then all sends in one MULTI."""
    polls = iter([poll() for f, *_ in value if f == "poll"])
    multi = db.pipeline()
    for f, *args in value:
        if f == "send":
            multi.xadd(args[0], {"value": args[1]})
    sent = iter(multi.execute())
    return [[f, next(polls)] if f == "poll" else [f, args[0], [next(sent), args[1]]] for f, *args in value]


OPERATIONS = {
    "send": send,
    "poll": poll,
    "assign": lambda value: replace_consumer(Reader(**value)),
    "offsets": offsets,
    "subscribe": lambda value: replace_consumer(Member(**value)),
    "commit": lambda value: consumer.commit(),
    "committed": committed,
    "txn": txn,
    "crash": lambda: replace_consumer(None),
    "status": lambda: None,
}
is_connected = False
for line in sys.stdin:
    call = json.loads(line)
    number, f = call.pop("id"), call.pop("f")
    try:
        is_connected = is_connected or db.ping()
        response = {"type": "ok", "value": OPERATIONS[f](**call)}
    except Exception as error:
        may_have_happened = is_connected and f in ("send", "commit", "txn")
        response = {"type": "info" if may_have_happened else "fail", "error": repr(error)}
        is_connected = False
        time.sleep(0.05)  # Reconnecting in a tight loop would take the CPU from a server that is starting.
    print(json.dumps({"id": number, **response}), flush=True)
