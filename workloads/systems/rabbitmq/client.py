"""A RabbitMQ client for Whitewater. It reads one JSON request per line and writes one JSON response per line.

    -> {"id": 7, "f": "enqueue", "key": "k1", "value": "v42"}
    <- {"id": 7, "type": "ok"}
    -> {"id": 8, "f": "dequeue", "key": "k1"}
    <- {"id": 8, "type": "ok", "value": "v42"}

Each key is a quorum queue. An enqueue is "ok" once the broker confirms it. A dequeue is acknowledged only after its
response is written, so a dequeue that fails has consumed nothing and cannot hide a lost message.

To see a run fail, use `python3 client.py unconfirmed`, which does not wait for publisher confirms.
"""

import json
import os
import signal
import socket
import sys
import time

import pika

HOST, PORT = os.environ["ADDRESS"].rsplit(":", 1)
# Below Whitewater's operation timeout of 1 s, so that a blocked dequeue is reported as "fail" and not as unknown.
TIMEOUT_S = 0.8
RETRY_S = 0.5
PERSISTENT = pika.BasicProperties(delivery_mode=2)

connection = channel = None
declared = set()


class Timeout(BaseException):
    """Not an Exception, because pika would catch it."""


def on_alarm(*_):
    raise Timeout()


def prepare(queue):
    global connection, channel
    if channel is None:
        connection = pika.BlockingConnection(pika.ConnectionParameters(HOST, int(PORT), heartbeat=0))
        channel = connection.channel()
        if "unconfirmed" not in sys.argv:
            channel.confirm_delivery()
    if queue not in declared:
        channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})
        declared.add(queue)


def disconnect():
    """Drops the socket, so that the broker requeues unacknowledged messages. pika's close() would wait for a reply."""
    global connection, channel
    try:
        connection._impl._transport._sock.shutdown(socket.SHUT_RDWR)
    except (AttributeError, OSError):
        pass  # It is already closed.
    connection = channel = None


def execute(f, key, value):
    """Returns the response, and the delivery tag to acknowledge."""
    if f == "enqueue":
        channel.basic_publish("", key, json.dumps(value), PERSISTENT, mandatory=True)
        return {"type": "ok"}, None
    method, _, body = channel.basic_get(key)
    if method is None:
        return {"type": "fail", "error": "empty"}, None
    return {"type": "ok", "value": json.loads(body)}, method.delivery_tag


signal.signal(signal.SIGALRM, on_alarm)
for line in sys.stdin:
    call = json.loads(line)
    response, tag, may_have_happened = {"type": "fail", "error": "unsupported"}, None, False
    if call["f"] in ("enqueue", "dequeue"):
        began = time.monotonic()
        try:
            signal.setitimer(signal.ITIMER_REAL, TIMEOUT_S)
            try:
                prepare(call["key"])
                may_have_happened = call["f"] == "enqueue"
                response, tag = execute(call["f"], call["key"], call.get("value"))
            finally:
                signal.setitimer(signal.ITIMER_REAL, 0)
        except (Exception, Timeout) as error:
            response, tag = {"type": "info" if may_have_happened else "fail", "error": repr(error)}, None
            disconnect()
            # Reconnecting in a tight loop would take the CPU from a node that is booting.
            time.sleep(max(0, began + RETRY_S - time.monotonic()))
    print(json.dumps({"id": call["id"], "node": os.environ["NODE"], **response}), flush=True)
    if tag is not None:
        try:
            channel.basic_ack(tag)
        except pika.exceptions.AMQPError:
            disconnect()  # The broker will deliver the message again.
