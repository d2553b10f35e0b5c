import { once } from "node:events";
import { rename, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { createTurns } from "../in-turn.ts";
import { readTail } from "../read-tail.ts";
import { serveLines, unlimitedMs } from "../rpc.ts";
import { forward, readInterface, renameInterface } from "./addresses.ts";
import { type AgentCalls, type AgentCommand, agentPort, podFiles } from "./agent-protocol.ts";
import { askStandIn } from "./ask-stand-in.ts";
import { listenForBeacons, reach, receiveBeacons, sendBeacons } from "./beacons.ts";
import { distrustTracking } from "./call-direction.ts";
import { formatClockFile } from "./clock-file.ts";
import { countCalls, watchCalls } from "./count-calls.ts";
import { requireFirewall, setDropped, setMuted, setSevered } from "./drop-packets.ts";
import { ioCalls } from "./io/tracer.ts";
import { isolate } from "./isolate.ts";
import { failLookups, lookUp, probeLookups, shortenTtls } from "./lookups.ts";
import { pinNeighbours } from "./pin-neighbours.ts";
import { askProxy, runProxy } from "./redirect/proxy-child.ts";
import {
  countsOf,
  requireShaping,
  resetConnections,
  setLatency,
  setShape,
} from "./shape-packets.ts";
import { probeTrap, removeTrap, setTrap } from "./trap-connections.ts";
import { readClock, turnClocks, watchPrograms } from "./turn-clocks.ts";

// The agent injects network and clock faults for one node, from inside the node's network namespace. In Docker, it runs in the
// holder: the container that keeps that namespace while the node is down. It reads one JSON request per line on standard input,
// and writes one response per line. It exits when its input closes, unless it received `stay`.

/** Applies changes in the order in which they were requested. */
const inTurn = createTurns();
let endsWithInput = true;

const calls: AgentCalls = {
  async hello({ wantsFirewall, wantsShaping, turnsClocks, mayBeLate }) {
    if (mayBeLate) distrustTracking();
    await listenForBeacons();
    const server = createServer((socket) => {
      socket.on("error", () => socket.destroy()); // the client is gone
      socket.end(process.env["WHITEWATER_BOOT"] ?? "");
    });
    server.listen(agentPort);
    await once(server, "listening");
    // Check at boot, not at the first partition, that the image has a working iptables.
    if (wantsFirewall) await requireFirewall();
    if (wantsShaping) await requireShaping();
    if (turnsClocks) watchPrograms();
  },
  ...ioCalls,
  isolate,
  pin: pinNeighbours,
  block: ({ sources }) => inTurn(() => setDropped(sources, true)),
  unblock: ({ sources }) => inTurn(() => setDropped(sources, false)),
  mute: ({ to, isSet }) => inTurn(() => setMuted(to, isSet)),
  sever: (args) => inTurn(() => setSevered(args)),
  reach,
  failLookups: ({ failure }) => inTurn(() => failLookups(failure)),
  shortenTtls: () => inTurn(shortenTtls),
  probeLookups,
  lookUp,
  forward,
  readInterface,
  renameInterface,
  shape: ({ sources, shape }) => inTurn(() => setShape(sources, shape)),
  delay: ({ sources, ms }) => inTurn(() => setLatency(sources, ms)),
  count: async ({ source }) => countsOf(source),
  reset: ({ sources }) => inTurn(() => resetConnections(sources)),
  watch: watchCalls,
  calls: countCalls,
  trap: ({ sources, trap, isSet }) =>
    inTurn(() =>
      "status" in trap
        ? askStandIn("setFailure", { sources, failure: isSet ? trap : null })
        : (isSet ? setTrap : removeTrap)(sources, trap),
    ),
  trapped: ({ sources, trap }) =>
    "status" in trap ? askStandIn("probe", { sources }) : probeTrap(sources, trap),
  runProxy,
  openProxy: askProxy("openProxy"),
  setCallees: askProxy("setCallees"),
  firstCall: askProxy("firstCall", unlimitedMs),
  tlsFailure: askProxy("tlsFailure", unlimitedMs),
  takeLog: askProxy("takeLog"),
  aim: askProxy("aim"),
  ledger: () => askStandIn("ledger"),
  beacon: sendBeacons,
  hear: receiveBeacons,
  clock: ({ offsetMs, rate, sinceMs, startedAtMs }) =>
    inTurn(async () => {
      const nowMs = Date.now();
      const skew = { offsetMs, rate, sinceMs: sinceMs ?? nowMs };
      // Write and rename, because the node's preloaded library must never read a partial file.
      await writeFile(`${podFiles.clock}.next`, formatClockFile(skew, startedAtMs ?? nowMs));
      await rename(`${podFiles.clock}.next`, podFiles.clock);
      return { sinceMs: skew.sinceMs };
    }),
  turn: async (setting) => turnClocks({ ...setting, sinceMs: Date.now() }),
  wall: async () => readClock(),
  async read({ file, bytesMax }) {
    const packed = await promisify(gzip)(await readTail(file, bytesMax), { level: 1 });
    return packed.toString("base64");
  },
  time: async () => ({ monoNs: Number(process.hrtime.bigint()) }),
  async stay() {
    endsWithInput = false;
  },
};

const lines = serveLines<AgentCommand>(({ kind, args }) => calls[kind](args as never));
lines.on("close", () => {
  if (endsWithInput) process.exit(0);
});
