"""A NATS key-value client for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "f": "put", "key": "k1", "value": "v42", "version": 3}     version 0 creates the key
    <- {"id": 7, "type": "ok"}
    -> {"id": 8, "f": "get", "key": "k1"}
    <- {"id": 8, "type": "ok", "value": {"value": "v42", "version": 4}}

  "ok"    the server confirmed that the operation took effect.
  "fail"  the operation had no effect, and never will.
  "info"  the outcome is unknown, as after a timeout or a lost connection. Use this when in doubt.
Never retry a write. Standard output is for responses. Standard error is saved in the run's logs/client-N.log.
"""

import base64
import json
import os
import socket
import sys

HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)
IS_DIRECT = "direct" in sys.argv
# Below Whitewater's operation timeout of 1 s.
TIMEOUT_S = 0.8
BUCKET = {
    "name": "KV_own",
    "subjects": ["$KV.own.>"],
    "num_replicas": len(os.environ["ADDRESSES"].split(",")),
    "max_msgs_per_subject": 1,
    "storage": "file",
    "discard": "new",
    "allow_direct": True,
}
# Error codes: the key does not exist, or has another version. After any other error, a write may have taken effect.
NO_KEY, WRONG_VERSION = 10037, 10071


class Refused(Exception):
    """The operation had no effect."""


link = None
inbox = 0
is_made = False


def connect():
    """Connects to the client's node. Each client tries once to create the bucket, and the first one succeeds."""
    global link, is_made
    try:
        sock = socket.create_connection((HOST, int(PORT)), TIMEOUT_S)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        reader = sock.makefile("rb")
        reader.readline()  # INFO
        sock.sendall(b'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\nSUB inbox.%d.* 1\r\n' % os.getpid())
        link = (sock, reader)
        answer = {} if is_made else json.loads(ask("$JS.API.STREAM.CREATE.KV_own", json.dumps(BUCKET))[1])
    except (OSError, ValueError) as error:
        link = None
        raise Refused(f"no connection: {error}") from error
    if "error" in answer:
        raise Refused(answer["error"]["description"])
    is_made = True


def ask(subject, body="", headers=""):
    """Sends one request without retries, and returns the headers and the body of the response."""
    global inbox
    inbox += 1
    sock, reader = link
    reply = f"inbox.{os.getpid()}.{inbox}"
    if headers:
        head = f"NATS/1.0\r\n{headers}\r\n\r\n"
        sock.sendall(f"HPUB {subject} {reply} {len(head)} {len(head) + len(body)}\r\n{head}{body}\r\n".encode())
    else:
        sock.sendall(f"PUB {subject} {reply} {len(body)}\r\n{body}\r\n".encode())
    while True:
        line = reader.readline().decode().split()
        if not line:
            raise ConnectionError("the connection was closed")
        if line[0] == "PING":
            sock.sendall(b"PONG\r\n")
        if line[0] not in ("MSG", "HMSG"):
            continue
        size = int(line[-1])
        content = reader.read(size + 2)[:size].decode()
        if line[1] != reply:
            continue  # A late response to an abandoned request.
        head = int(line[-2]) if line[0] == "HMSG" else 0
        return content[:head], content[head:]


def get(key):
    if IS_DIRECT:
        head, value = ask(f"$JS.API.DIRECT.GET.KV_own.$KV.own.{key}")
        if head.startswith("NATS/1.0 404"):
            return {"value": None, "version": 0}
        fields = dict(line.split(": ", 1) for line in head.split("\r\n") if ": " in line)
        if "Nats-Sequence" not in fields:
            raise Refused(head.strip())
        return {"value": value, "version": int(fields["Nats-Sequence"])}
    head, body = ask("$JS.API.STREAM.MSG.GET.KV_own", json.dumps({"last_by_subj": f"$KV.own.{key}"}))
    answer = json.loads(body or "{}")
    if answer.get("error", {}).get("err_code") == NO_KEY:
        return {"value": None, "version": 0}
    if "message" not in answer:
        raise Refused(head.strip() or body)
    return {"value": base64.b64decode(answer["message"]["data"]).decode(), "version": answer["message"]["seq"]}


def put(key, value, version):
    head, body = ask(f"$KV.own.{key}", value, f"Nats-Expected-Last-Subject-Sequence: {version}")
    if head.startswith("NATS/1.0 503"):
        raise Refused("no server responded for the bucket")
    error = json.loads(body).get("error")
    if error is not None:
        raise Refused("ErrVersion") if error["err_code"] == WRONG_VERSION else RuntimeError(body)


def status():  # Optional: it shows the leader in the report, and lets faults target the leader.
    cluster = json.loads(ask("$JS.API.STREAM.INFO.KV_own")[1]).get("cluster")  # None on a single server.
    return {"leader": cluster is None or cluster.get("leader") == os.environ["NODE"]}


for line in sys.stdin:
    call = json.loads(line)
    number, f = call.pop("id"), call.pop("f")
    try:
        if link is None or not is_made:
            connect()
        answer = {"type": "ok", "value": {"get": get, "put": put, "status": status}[f](**call)}
    except Refused as error:
        answer = {"type": "fail", "error": str(error)}
    except Exception as error:  # The request was sent, so its outcome is unknown.
        answer = {"type": "info", "error": str(error) or type(error).__name__}
        link = None
    print(json.dumps({"id": number, **answer}), flush=True)
