"""A MySQL transaction client for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "f": "txn", "value": [["r", "k1", null], ["append", "k2", "v42"]]}
    <- {"id": 7, "type": "ok", "value": [["r", "k1", ["v3"]], ["append", "k2", "v42"]]}

  "ok"    the transaction was committed.
  "fail"  it was not committed, and never will be.
  "info"  the outcome is unknown. Use this when in doubt.
Transactions have no timeout of their own, because Whitewater decides how long each call may wait.
"""

import json
import os
import sys
import time

import pymysql
from pymysql.constants.ER import LOCK_DEADLOCK

HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)
APPEND = "INSERT INTO lists VALUES (%s, %s) ON DUPLICATE KEY UPDATE items = JSON_MERGE_PRESERVE(items, VALUES(items))"


def step(f, key, value):
    with link.cursor() as cursor:
        if f == "append":
            cursor.execute(APPEND, (key, json.dumps([value])))
        elif cursor.execute("SELECT items FROM lists WHERE name = %s", (key,)):
            value = json.loads(cursor.fetchone()[0])
    time.sleep(call.get("pauseMs", 0) / 1000)
    return [f, key, value]


link = None
for line in sys.stdin:
    call = json.loads(line)
    answer, is_committing = {"type": "ok"}, False
    try:
        if call["f"] == "txn":
            link = link or pymysql.connect(host=HOST, port=int(PORT), user="own", database="own", autocommit=False)
            answer["value"] = [step(*one) for one in call["value"]]
            is_committing = True
            link.commit()
    except pymysql.Error as error:
        answer = {"type": "info" if is_committing else "fail", "error": str(error)}
        # A deadlock rolls back the whole transaction. After other errors, closing the connection does that.
        if link and error.args[0] != LOCK_DEADLOCK:
            link.close()
            link = None
    print(json.dumps({"id": call["id"], **answer}), flush=True)
