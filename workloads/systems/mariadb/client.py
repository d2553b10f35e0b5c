"""A MariaDB client for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "f": "put", "key": "k1", "value": "v42", "version": 3}     version 0 creates the key
    <- {"id": 7, "type": "ok"}
    -> {"id": 8, "f": "get", "key": "k1"}
    <- {"id": 8, "type": "ok", "value": {"value": "v42", "version": 4}}

  "ok"    the server confirmed that the operation took effect.
  "fail"  the operation had no effect, and never will.
  "info"  the outcome is unknown, as after a timeout or a lost connection. Use this when in doubt.
Never retry a write. Standard output is for responses. Standard error is saved in the run's logs/client-N.log.
"""

import json
import os
import sys

import pymysql

HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)
LOCK = "" if "unlocked" in sys.argv else " FOR UPDATE"
# Errors that roll the transaction back: a deadlock, which also reports a conflict with another node; a duplicate key; a
# node that has lost its quorum; and a row that has changed since the transaction's snapshot.
UNDONE = (1213, 1062, 1047, 1020)


class Refused(Exception):
    """The operation had no effect."""


db = None


def connect():
    try:
        return pymysql.connect(
            host=HOST, port=int(PORT), user="own", database="own", connect_timeout=1, read_timeout=1, write_timeout=1
        )
    except pymysql.Error as error:
        raise Refused(f"no connection: {error}") from error


def read(key, lock=""):
    with db.cursor() as cursor:
        cursor.execute(f"SELECT val, version FROM kv WHERE k = %s{lock}", (key,))
        return cursor.fetchone() or (None, 0)


def get(key):
    value, version = read(key)
    db.commit()
    return {"value": value, "version": version}


def put(key, value, version):
    """Checks the row's version and replaces it, in one transaction."""
    if read(key, LOCK)[1] != version:
        db.rollback()
        raise Refused("ErrVersion")
    insert = "INSERT INTO kv (val, version, k) VALUES (%s, %s, %s)"
    update = "UPDATE kv SET val = %s, version = %s WHERE k = %s"
    with db.cursor() as cursor:
        cursor.execute(insert if version == 0 else update, (value, version + 1, key))
    db.commit()


def append(key, value):
    with db.cursor() as cursor:
        upsert = "INSERT INTO kv (k, val) VALUES (%s, %s) ON DUPLICATE KEY UPDATE val = CONCAT(val, ',', VALUES(val))"
        cursor.execute(upsert, (key, json.dumps(value)))
    db.commit()


def read_list(key):
    return json.loads(f"[{get(key)['value'] or ''}]")


# The models versioned-kv and append-list.
OPERATIONS = {"get": get, "put": put, "append": append, "read": read_list}

for line in sys.stdin:
    call = json.loads(line)
    number, f = call.pop("id"), call.pop("f")
    try:
        db = db or connect()
        answer = {"type": "ok", "value": OPERATIONS[f](**call)}
    except Refused as error:
        answer = {"type": "fail", "error": str(error)}
    except Exception as error:  # After an error that is not in UNDONE, the outcome is unknown.
        is_undone = isinstance(error, pymysql.Error) and error.args[0] in UNDONE
        answer = {"type": "fail" if is_undone else "info", "error": str(error)}
        db = None  # The server rolls back the open transaction of a closed connection.
    print(json.dumps({"id": number, "node": os.environ["NODE"], **answer}), flush=True)
