import { EventEmitter, once } from "node:events";
import { connect, createServer } from "node:net";
import { ProxyCore } from "../../../applications/call-proxy/proxy-core.ts";
import type { OpaqueEdge } from "../../../interfaces/named-calls.ts";
import type { Address } from "../../../interfaces/node-env.ts";
import { createTurns } from "../../in-turn.ts";
import { answerTo, type RpcRequest } from "../../rpc.ts";
import { type ProxyCalls, type ProxyCommand, proxyReadyPort } from "../agent-protocol.ts";
import { openPacketQueue } from "../packet-queue.ts";
import { establishedSockets } from "../sockets.ts";
import {
  aliasPorts,
  prepareRules,
  queueNumber,
  type Route,
  setAlias,
  setKnown,
  setQueued,
  setRedirect,
} from "./nat-rules.ts";

// The process of the call proxy, which reads one service's calls to the others (its callees) and can fail one. Node cannot read
// the original destination of a redirected connection, so each destination has its own listener. Files rarely declare all
// ports, so the first packet to a new destination waits until its listener exists. The proxy itself connects through an alias
// port, which escapes the redirect. Any error ends this process, and with it the run.

const [caller = "", node = ""] = process.argv.slice(2);
const inTurn = createTurns();
const events = new EventEmitter();
const firstCall = once(events, "call");
const tlsFailure = once(events, "tls");
/** The service at each address. */
const callees = new Map<string, string>();
const routes = new Map<string, Route>();
const aliases = new Map<string, number>();
const unread = new Map<string, OpaqueEdge>();
const ready = createServer((socket) => socket.destroy());
let requiresTls = false;

const keyOf = ({ host, port }: Address): string => `${host}:${port}`;
const routesTo = (host: string): Route[] => [...routes.values()].filter((one) => one.host === host);

const core = new ProxyCore({
  caller,
  node,
  onTlsFailure: () => events.emit("tls"),
  // A bind picks a source port that no socket of the program has. If the two shared one, the kernel would give the callee's
  // packets to the program's socket, even in TIME_WAIT, and the connection would hang for a minute.
  connect: (to) =>
    connect({ host: to.host, port: aliases.get(keyOf(to)) ?? to.port, localAddress: "0.0.0.0" }),
});

/** Returns whether the route is new. */
async function addRoute(to: Address): Promise<boolean> {
  const callee = callees.get(to.host);
  if (callee === undefined || routes.has(keyOf(to))) return false;
  events.emit("call");
  const aliasPort = aliasPorts.first + routesTo(to.host).length;
  if (aliasPort > aliasPorts.last) {
    unread.set(callee, { caller, callee, reason: "it uses too many ports" });
    return false;
  }
  await setAlias({ ...to, aliasPort }, true);
  aliases.set(keyOf(to), aliasPort);
  const route = {
    ...to,
    aliasPort,
    listenerPort: await core.listen({ ...to, callee, requiresTls }),
  };
  await setRedirect(route, true);
  routes.set(keyOf(to), route);
  return true;
}

async function setCallees(byAddress: Readonly<Record<string, string>>): Promise<void> {
  for (const [host, callee] of callees) if (byAddress[host] !== callee) await removeCallee(host);
  const added = Object.keys(byAddress).filter((host) => !callees.has(host));
  for (const [host, callee] of Object.entries(byAddress)) callees.set(host, callee);
  await setQueued(added, true);
  for (const { ownPort, host, port } of await establishedSockets()) {
    const callee = callees.get(host);
    // By default, Linux gives the caller the higher port.
    if (callee === undefined || !added.includes(host) || ownPort < port) continue;
    unread.set(callee, {
      caller,
      callee,
      reason: "it has connections that are older than the proxy",
    });
    events.emit("call");
  }
  if (!ready.listening) await once(ready.listen(proxyReadyPort, "127.0.0.1"), "listening");
}

/** The address of a deleted pod may pass to one that is no part of the run. */
async function removeCallee(host: string): Promise<void> {
  callees.delete(host);
  core.forget(host);
  await setQueued([host], false);
  for (const route of routesTo(host)) {
    routes.delete(keyOf(route));
    await setKnown(route, false);
    await setRedirect(route, false);
    await setAlias(route, false);
  }
}

const calls: ProxyCalls = {
  async openProxy(settings) {
    ({ requiresTls } = settings);
    const queue = await openPacketQueue(queueNumber, async ({ id, head }) => {
      const to = { host: head.subarray(16, 20).join("."), port: head.readUInt16BE(22) };
      await inTurn(async () => {
        const isNew = await addRoute(to);
        queue.decide(id, true);
        if (isNew) await setKnown(to, true);
      });
    });
    await prepareRules();
  },
  setCallees: ({ byAddress }) => inTurn(() => setCallees(byAddress)),
  firstCall: async () => void (await firstCall),
  tlsFailure: async () => void (await tlsFailure),
  async takeLog() {
    const log = core.takeLog();
    return { ...log, opaque: [...log.opaque, ...unread.values()] };
  },
  aim: async ({ aim, isArmed }) => core.setAim(aim, isArmed),
};

process.on("message", async (request: RpcRequest<ProxyCommand>) => {
  process.send?.(await answerTo(request, ({ kind, args }) => calls[kind](args as never)));
});
process.on("disconnect", () => process.exit(0));
