// Isolates a local application in Linux namespaces, so that its own settings cannot lead it to a server with real data. The
// holder is the process that keeps the namespaces alive.
import { spawn } from "node:child_process";
import { lookup } from "node:dns/promises";
import { readFile, realpath, stat, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { bundleModule } from "../../../drivers/bundle-program.ts";
import type { Creation } from "../../../drivers/real-cluster.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { LocalApplication } from "../../../interfaces/local-application.ts";
import type { Address } from "../../../interfaces/node-env.ts";
import { environment } from "../../../interfaces/utilities/environment.ts";
import type { Listen } from "../../call-proxy/listener.ts";
import { forwarder, isLoopback, whyClosed } from "../forwarder.ts";
import { openChannel } from "./channel.ts";

/** Where the processes and commands of a local application run. */
export type Network = {
  /** The words that run `words` in this network, in the folder `cwd`. */
  enter(words: readonly string[], cwd: string): readonly string[];
  /** Listens in this network. Absent: it is this machine's own. */
  readonly listen?: Listen | undefined;
  /** Lets Whitewater reach this port of the network's 127.0.0.1, at the same address. */
  publish(port: number): Promise<unknown>;
  /** Null if Whitewater can reach a server on this published port. */
  whyClosed(port: number): Promise<string | null>;
};

export const openNetwork: Network = {
  enter: (words) => words,
  publish: async () => undefined,
  whyClosed: (port) => whyClosed({ host: "127.0.0.1", port }),
};

/** With only 127.0.0.1, the C library assumes that the machine has no IPv4, and fails some lookups. */
const secondLoopback = "127.0.1.1";
/** The C library asks these services for the names of users and hosts. */
const nameServices = /^(\/var)?\/(run|lib)\/(nscd|sss|systemd)\//;

/** Creates a network that has only a loopback interface, and a route to each store. Returns the reason if this machine cannot. */
export async function createNamespace(
  application: Pick<LocalApplication, "stores" | "editedFiles">,
  workspace: string,
  { cleanUps }: Pick<Creation, "cleanUps">,
): Promise<Network | string> {
  if (process.platform !== "linux") return "only Linux has network namespaces";
  const stores = Object.values(application.stores);
  const routes = (await Promise.all(stores.map(routesTo))).flat();
  const sockets = await findSockets(stores);
  const fstab = await writeMounts(workspace, sockets, {
    ...application.editedFiles(),
    "/etc/hosts": await hostsWith(routes),
  });
  const { pid, asUser, ask, listen } = await startHolder(cleanUps);
  try {
    const addresses = [secondLoopback, ...routes.flatMap(({ ip }) => (isLoopback(ip) ? [] : ip))];
    const errors = await ask({ kind: "prepare", addresses, fstab });
    const left = await socketsAmong(sockets.map((path) => `/proc/${pid}/root${path}`));
    if (left.length > 0) return `cannot hide the sockets of other servers: ${errors}`;
  } catch (error) {
    return (error as Error).message;
  }
  // Two stores may be one server.
  const distinct = new Map(routes.map((route) => [`${route.ip} ${route.port}`, route]));
  for (const { ip, ...store } of distinct.values()) {
    const route = forwarder(store, listen);
    cleanUps.push(() => route.close());
    await route.start({ host: ip, port: store.port }).catch((error: unknown) => {
      // `localhost` may also have an IPv6 address on a machine that has turned IPv6 off.
      if (!ip.includes(":")) throw error;
    });
  }
  const nsenter = ["nsenter", "--target", String(pid), "--net", "--mount", ...asUser];
  return {
    // Entering a mount namespace resets the working folder.
    enter: (words, cwd) => [...nsenter, "sh", "-c", 'cd "$0" && exec "$@"', cwd, ...words],
    listen,
    publish: (port) =>
      ask({ kind: "publish", port }).catch((cause: Error) => {
        throw new ClusterError("E_PORT_IN_USE", `cannot use port ${port}: ${cause.message}`);
      }),
    // The published port stays open until a connection has shown that the server is gone.
    whyClosed: async (port) =>
      ((await ask({ kind: "whyClosed", port })) as string | null) ?? openNetwork.whyClosed(port),
  };
}

async function startHolder(cleanUps: Creation["cleanUps"]) {
  const { code } = await bundleModule("../applications/local-driver/isolation/namespace-main");
  // Root needs no user namespace, in which the application could not switch to another user.
  const isRoot = process.geteuid?.() === 0;
  const user = isRoot ? [] : ["--user", "--map-current-user", "--keep-caps"];
  const words = [...user, "--net", "--mount", "--propagation", "slave", process.execPath, "-"];
  const child = spawn("unshare", words, {
    detached: true,
    env: { PATH: `${environment()["PATH"]}:/usr/sbin:/sbin` },
    stdio: ["pipe", "ignore", "pipe", "ipc"],
  });
  cleanUps.push(() => child.kill("SIGKILL"));
  const channel = openChannel(child);
  let errors = "";
  child.stderr?.on("data", (bytes) => (errors += bytes));
  // If the process dies before reading its input, its exit reports that.
  child.stdin?.on("error", () => undefined).end(code);
  child.on("error", ({ message }) => channel.onGone(`failed: ${message}`));
  child.on("close", () => channel.onGone(`failed: ${errors.trim() || "its process ended"}`));
  return { ...channel, pid: child.pid, asUser: isRoot ? [] : ["--user", "--preserve-credentials"] };
}

type Route = Address & { readonly ip: string };

async function routesTo({ host, port }: Address): Promise<Route[]> {
  return (await lookup(host, { all: true })).map(({ address }) => ({ host, port, ip: address }));
}

/** A socket in the file system ignores network namespaces, and is how `psql`, `mysql` and `docker` connect by default. */
async function findSockets(stores: readonly Address[]): Promise<string[]> {
  const table = await readFile("/proc/net/unix", "utf8");
  const listening = [...table.matchAll(/ 00010000 \w+ \w+ +\d+ (\/.*)/g)].map(
    ([, path = ""]) => path,
  );
  // PostgreSQL names its socket after its port.
  const own = stores.filter(({ host }) => isLoopback(host));
  const isStore = (path: string) => own.some(({ port }) => path.endsWith(`.${port}`));
  const others = listening.filter((path) => !nameServices.test(path) && !isStore(path));
  return Promise.all((await socketsAmong(others)).map((path) => realpath(path).catch(() => path)));
}

async function socketsAmong(paths: readonly string[]): Promise<string[]> {
  const stats = await Promise.all(paths.map((path) => stat(path).catch(() => null)));
  return paths.filter((_, at) => stats[at]?.isSocket());
}

/** No DNS server is in reach, so /etc/hosts must have the stores. */
async function hostsWith(routes: readonly Route[]): Promise<string> {
  const names = [...routes, { ip: secondLoopback, host: hostname() }];
  const known = await readFile("/etc/hosts", "utf8").catch(() => "");
  return [known, ...names.map(({ ip, host }) => `${ip} ${host}\n`)].join("\n");
}

/** Returns the path of an fstab that covers each socket, and replaces the text of each file. */
async function writeMounts(
  workspace: string,
  sockets: readonly string[],
  files: Readonly<Record<string, string>>,
): Promise<string> {
  const mounts = sockets.map((path) => ["/dev/null", path]);
  for (const [path, text] of Object.entries(files)) {
    const copy = join(workspace, `.file-${mounts.length}`);
    await writeFile(copy, text);
    mounts.push([copy, path]);
  }
  const field = (path: string) =>
    path.replace(/[ \t\n\\]/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, "0")}`);
  const fstab = join(workspace, ".fstab");
  await writeFile(fstab, mounts.map((pair) => `${pair.map(field).join(" ")} none bind\n`).join(""));
  return fstab;
}
