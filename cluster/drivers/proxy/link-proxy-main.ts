import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { type Link, linkKey } from "../../interfaces/control.ts";
import type { LinkProxyCommand, LinkTarget } from "./link-proxy.ts";
import { listenOnLoopback, serveCommands } from "./serve-proxies.ts";

// The process that injects partitions between local processes: each link passes through a proxy, which stops reading during a
// cut. When Whitewater exits, it kills the `guarded` nodes and exits too, unless `stay` has kept the cluster running.

/** The traffic from one node to another. */
type Direction = {
  isCut: boolean;
  /** The sockets from which this traffic is read. */
  readonly open: Set<Socket>;
  /** Connections that were opened during a cut, and are not read. */
  readonly held: Set<Socket>;
};

const directions = new Map<string, Direction>();
let guarded: readonly number[] = [];
let stays = false;
let isUsed = false;

serveCommands<LinkProxyCommand>((command) => {
  switch (command.kind) {
    case "start":
      return listenOnLoopback(
        command.links.map((link) => [linkKey(link), createProxy(link, command.isTwoWay)]),
      );
    case "used":
      return isUsed;
    case "guard":
      guarded = command.pids;
      return null;
    case "stay":
      stays = true;
      process.stderr.on("error", () => undefined); // its reader is gone
      return listenForEnd(command.socket);
    default:
      command.links.map(directionOf).forEach(command.kind === "cut" ? cut : join);
      return null;
  }
}, endWithParent);

/** Listens until any data arrives on the socket. Kept nodes only connect, and exit with this process. */
async function listenForEnd(socket: string): Promise<void> {
  const server = createServer((connection) => {
    connection.on("error", () => connection.destroy());
    connection.on("data", () => process.exit(0));
  });
  server.listen(socket);
  await once(server, "listening");
}

function endWithParent(): void {
  if (stays) return;
  for (const pid of guarded) {
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // The process has already exited.
    }
  }
  process.exit(0);
}

function directionOf(link: Link): Direction {
  const key = linkKey(link);
  const direction = directions.get(key) ?? { isCut: false, open: new Set(), held: new Set() };
  directions.set(key, direction);
  return direction;
}

function cut(direction: Direction): void {
  direction.isCut = true;
  for (const socket of direction.open) socket.pause();
}

function join(direction: Direction): void {
  direction.isCut = false;
  // Data on these connections was sent during the cut. A node that is still waiting reconnects.
  for (const socket of direction.held) socket.destroy();
  for (const socket of direction.open) socket.resume();
}

/** Copies bytes both ways, each until its direction is cut. */
function createProxy({ from, to, target }: LinkTarget, isTwoWay: boolean): Server {
  const forth = directionOf({ from, to });
  const back = isTwoWay ? directionOf({ from: to, to: from }) : forth;
  return createServer({ noDelay: true, pauseOnConnect: true }, (near) => {
    if (forth.isCut) {
      forth.held.add(near);
      near.on("error", () => near.destroy());
      near.on("close", () => forth.held.delete(near));
      return;
    }
    const far = connect({ host: target.host, port: target.port, noDelay: true });
    near.once("data", () => {
      isUsed = true;
    });
    copy(near, far, forth);
    copy(far, near, back);
  });
}

function copy(from: Socket, to: Socket, { isCut, open }: Direction): void {
  open.add(from);
  from.on("data", (chunk) => to.write(chunk));
  from.on("error", () => from.destroy());
  from.on("close", () => {
    open.delete(from);
    to.destroySoon();
  });
  if (isCut) from.pause();
  else from.resume();
}
