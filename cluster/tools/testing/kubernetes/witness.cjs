// Runs in a pod, and prints a line for each fault that it notices. It also answers HTTP requests.

const { createSocket } = require("node:dgram");
const { createServer, get } = require("node:http");
const { connect } = require("node:net");

const { PEER, KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT } = process.env;
const peer = process.env[`${PEER.toUpperCase()}_SERVICE_HOST`];
const port = 8080;
/** A busy machine delays some messages, but not all of those in this time. */
const windowMs = 3000;

const notice = (what) => process.stdout.write(`noticed ${what}\n`);
const offsetMs = () => Date.now() - performance.now();
const emptyWindow = () => ({ sinceMs: performance.now(), fastestMs: Infinity, calls: 0, api: 0 });

let seen = emptyWindow();
let [sent, received, isWatching] = [0, 0, false];
const trueOffsetMs = offsetMs();

createServer((_, response) => response.end("ok")).listen(port);
const echo = createSocket("udp4", (bytes, from) =>
  echo.send(bytes, from.port, from.address, () => {}),
).bind(port);
const pings = createSocket("udp4", (bytes) => {
  const [number, sentMs] = JSON.parse(bytes);
  if (isWatching && number > received + 1) notice("loss");
  received = Math.max(received, number);
  seen.fastestMs = Math.min(seen.fastestMs, performance.now() - sentMs);
});

setInterval(
  () => pings.send(JSON.stringify([++sent, performance.now()]), port, peer, () => {}),
  100,
);

setInterval(() => {
  const signal = AbortSignal.timeout(windowMs);
  get({ host: peer, port, signal }, (response) => response.resume() && seen.calls++).on(
    "error",
    () => {},
  );
  const socket = connect({ host: KUBERNETES_SERVICE_HOST, port: KUBERNETES_SERVICE_PORT, signal });
  socket.on("connect", () => socket.destroy() && seen.api++).on("error", () => {});
}, 500);

setInterval(() => {
  const faults = Object.entries({
    pause: performance.now() - seen.sinceMs > 2 * windowMs,
    clock: Math.abs(offsetMs() - trueOffsetMs) > 200,
    delay: seen.fastestMs > 50,
    calls: seen.calls === 0,
    api: seen.api === 0,
  }).filter(([, isNoticed]) => isNoticed);
  if (isWatching) for (const [fault] of faults) notice(fault);
  if (faults.length === 0) process.stdout.write("calm\n");
  isWatching ||= faults.length === 0;
  seen = emptyWindow();
}, windowMs);

process.on("SIGTERM", () => process.exit(0));
notice("start");
