"""A Redis client that reports a result only after WAITAOF has confirmed that it is on disk."""

import json
import os
import sys

from redis import Connection, RedisError

HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)
link = Connection(HOST, int(PORT), decode_responses=True)


def ask(*words):
    link.send_command(*words)
    return link.read_response()


for line in sys.stdin:
    call = json.loads(line)
    answer, may_have_written = {"type": "ok"}, False
    try:
        if call["f"] == "append":
            link.connect()
            may_have_written = True
            ask("RPUSH", call["key"], call["value"])
        elif call["f"] == "read":
            answer["value"] = ask("LRANGE", call["key"], 0, -1)
            # The list may have unsynced values of other clients. A later write makes WAITAOF cover them.
            ask("INCR", "reads")
        if call["f"] != "status" and ask("WAITAOF", 1, 0, 0)[0] != 1:
            raise RedisError("not synced")
    except RedisError as error:
        link.disconnect()
        answer = {"type": "info" if may_have_written else "fail", "error": str(error)}
    print(json.dumps({"id": call["id"], **answer}), flush=True)
