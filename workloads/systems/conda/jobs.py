"""The HTTP API and the work that the tests of Python job queues share."""

import json
import traceback
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import Request, urlopen


def record(ref):
    """Tells the stand-in that a job has run. Raises OSError if that fails."""
    body = json.dumps({"ref": ref}).encode()
    urlopen(Request("http://ledger/done", body, {"Content-Type": "application/json"}), timeout=1).close()


def serve(**kinds):
    """POST /KIND/REF calls kinds[KIND](REF), and responds with 200 only if that call returns."""

    class Handler(BaseHTTPRequestHandler):
        timeout = 1

        def do_POST(self):
            _, kind, ref = self.path.split("/")
            try:
                kinds[kind](ref)
                status = 200
            except Exception:
                traceback.print_exc(limit=0, chain=False)
                status = 500
            self.send_response(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

    # One thread, because not every client library is thread-safe.
    HTTPServer.request_queue_size = 128
    HTTPServer(("", 8080), Handler).serve_forever()
