// `node:http` does not say where a message ends in the stream, and a proxy that changes no byte needs little else.
// Parses HTTP/1 for the call proxy. A fault replaces a request with status 503, or a response with status 500.
import { nameRequest } from "../names/http-request.ts";
import { keptBytesMax, type Pipe, type Reading } from "../pipe.ts";
import {
  type Call,
  enqueue,
  type Protocol,
  scanMarks,
  Unreadable,
  type Wire,
} from "../protocol.ts";

export const http: Protocol = {
  name: "http",
  opensWith: "requests",
  opening: /^([A-Z]{3,10} (\/|\*|http)|CONNECT )/,
  partialOpening: /^[A-Z]{0,10}( (h|ht|htt)?)?$/,
  read(wire) {
    const awaited: Request[] = [];
    return {
      *requests() {
        for (;;) yield* readRequest(wire, awaited);
      },
      *responses() {
        for (;;) yield* readResponse(wire, awaited);
      },
    };
  },
};

type Request = Call & { readonly method: string; named: Call["named"]; isRefused?: boolean };
type Headers = ReadonlyMap<string, string>;

const headersMax = 500;

function* readRequest(wire: Wire, awaited: Request[]): Reading {
  const { requests } = wire;
  yield* wire.awaitRequest();
  const line = yield* requests.line();
  if (line === "") return requests.release();
  if (line === "PRI * HTTP/2.0") throw new Unreadable("it uses HTTP/2");
  const [, method, target = ""] = /^([A-Z-]{3,16}) (\S+) HTTP\/1\.[01]$/.exec(line) ?? [];
  if (method === undefined) throw new RangeError("invalid request line");
  if (method === "CONNECT") throw new Unreadable("it uses a tunnel");
  const headers = yield* readHeaders(requests);
  const path = target.replace(/^https?:\/\/[^/?]*/, "");
  const nameWith = (body: string) => nameRequest(method, path, headers.get("x-amz-target"), body);
  const call: Request = { method, marks: scanMarks(marksOf(headers), path), named: nameWith("") };
  function* readRest(): Reading {
    const body = yield* readBody(requests, headers, 0);
    scanMarks(call.marks, body);
    call.named = nameWith(body);
  }
  // A server may respond before it has read the body.
  enqueue(awaited, call);
  wire.open(call);
  // This client sends its body only once the server has seen the headers.
  const waits = headers.has("expect");
  if (!waits) yield* readRest();
  if (yield* wire.send(call)) {
    requests.remove();
    requests.close();
    call.isRefused = true;
    refuseIfDue(wire, awaited);
  }
  if (waits) yield* readRest();
}

/** In a pipeline, the 503 follows the responses to earlier requests. */
function refuseIfDue(wire: Wire, [next]: readonly Request[]): void {
  if (next?.isRefused) respondAndClose(wire, "503 Service Unavailable");
}

function respondAndClose(wire: Wire, status: string): void {
  const head = `HTTP/1.1 ${status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`;
  wire.responses.insert(Buffer.from(head));
  wire.cut("close");
}

function* readResponse(wire: Wire, awaited: Request[]): Reading {
  const { responses } = wire;
  yield* wire.awaitResponse();
  const status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(yield* responses.line())?.[1]);
  if (Number.isNaN(status)) throw new RangeError("invalid status line");
  if (status === 101) throw new Unreadable("it upgrades to another protocol");
  const headers = yield* readHeaders(responses);
  if (status < 200) return responses.release();
  const [call] = awaited;
  const hasBody = call?.method !== "HEAD" && status !== 204 && status !== 304;
  const body = hasBody ? yield* readBody(responses, headers, Infinity) : "";
  // Some servers send a 408 before they close an idle connection.
  if (call === undefined) return responses.release();
  // A write that returns nothing has still happened.
  const isEmpty = call.named.kind === "read" && ["", "[]", "{}", "null"].includes(body.trim());
  const marks = scanMarks(marksOf(headers), body);
  const failure =
    status >= 400 ? ({ kind: "error", text: `status ${status}` } as const) : undefined;
  if (yield* wire.complete(call, { marks, isEmpty, failure })) {
    responses.remove();
    respondAndClose(wire, "500 Internal Server Error");
  }
  awaited.shift();
  refuseIfDue(wire, awaited);
}

function* readHeaders(pipe: Pipe): Reading<Headers> {
  const headers = new Map<string, string>();
  for (let line = yield* pipe.line(); line !== ""; line = yield* pipe.line()) {
    const colon = line.indexOf(":");
    headers.set(line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim());
    if (headers.size > headersMax) throw new RangeError("too many headers");
  }
  return headers;
}

/** Any other header may hold a credential. */
function marksOf(headers: Headers): string[] {
  return scanMarks([], headers.get("idempotency-key") ?? headers.get("location") ?? "");
}

function* readBody(pipe: Pipe, headers: Headers, defaultLength: number): Reading<string> {
  if (!/chunked$/i.test(headers.get("transfer-encoding") ?? "")) {
    const length = headers.get("content-length");
    const body = yield* pipe.take(
      length === undefined ? defaultLength : Number.parseInt(length, 10),
    );
    return body.toString("latin1");
  }
  let body = "";
  for (;;) {
    const size = Number.parseInt(yield* pipe.line(), 16);
    if (size === 0) break;
    body += (yield* pipe.take(size, keptBytesMax - body.length)).toString("latin1");
    yield* pipe.line();
  }
  yield* readHeaders(pipe);
  return body;
}
