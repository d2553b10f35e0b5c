"""Transactions with prepared statements. Every other transaction is sent as a pipeline."""

import json
import os
import sys
import time
from contextlib import nullcontext

import psycopg

SQL = {
    "r": "SELECT (SELECT val FROM lists WHERE key = %(key)s)",
    "append": """INSERT INTO lists VALUES (%(key)s, ARRAY[%(value)s])
        ON CONFLICT (key) DO UPDATE SET val = lists.val || EXCLUDED.val RETURNING val[cardinality(val)]""",
}
HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)


def run(link, steps, is_pipelined, pause_ms):
    with link.pipeline() if is_pipelined else nullcontext():
        cursors = []
        for f, key, value in steps:
            cursors.append(link.execute(SQL[f], {"key": key, "value": value}))
            time.sleep(pause_ms / 1000)
        # Like a write, a read then waits for the synchronous standby, so a failover cannot undo what it saw.
        link.execute("SELECT pg_logical_emit_message(true, 'read', '')")
    return [[f, key, cursor.fetchone()[0]] for (f, key, _), cursor in zip(steps, cursors)]


link = None
for count, line in enumerate(sys.stdin):
    call = json.loads(line)
    is_committing = False
    try:
        if link is None or link.closed:
            link = psycopg.connect(host=HOST, port=PORT, user="postgres", connect_timeout=2, prepare_threshold=0)
            link.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
        with link.transaction():
            answer = {"type": "ok", "value": run(link, call["value"], count % 2, call.get("pauseMs", 0)) if call["f"] == "txn" else {}}
            is_committing = True
    except psycopg.Error as error:
        # 40001 is a serialization failure, after which the transaction is rolled back.
        is_undone = not is_committing or error.sqlstate == "40001"
        answer = {"type": "fail" if is_undone else "info", "error": str(error).partition("\n")[0]}
        # A standby refuses the BEGIN, after which psycopg cannot start another transaction on this connection.
        if error.sqlstate == "0A000":
            link.close()
    print(json.dumps({"id": call["id"], **answer}), flush=True)
