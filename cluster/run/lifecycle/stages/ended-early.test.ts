import t from "tap";
import type { ProcessExit } from "../../../interfaces/exits.ts";
import { untilHealthy } from "./await-health.ts";
import { crashBehind, whileAllLive } from "./ended-early.ts";

const exit: ProcessExit = {
  node: "n2",
  reason: "exit status 2",
  atNs: 0,
  isFatal: false,
  lastLines: ["unknown flag --nmae", "usage: store"],
};
const never = new AbortController().signal;

t.test(
  "a node that exits stops the check, and the error includes its last log lines",
  async (t) => {
    const work = (signal: AbortSignal): Promise<void> =>
      new Promise((resolve) => signal.addEventListener("abort", () => resolve()));
    await t.rejects(whileAllLive({ unexpectedExits: () => [exit] }, never, work), {
      code: "E_NODE_EXITED",
      message: /^n2 exited .*exit status 2.*\n {2}unknown flag --nmae\n/,
    });
  },
);

t.test("a node that is restarted does not stop the check", async (t) => {
  const cluster = { unexpectedExits: () => [{ ...exit, isRestarted: true }] };
  await t.resolves(whileAllLive(cluster, never, async () => undefined));
  await t.rejects(
    whileAllLive(cluster, never, async () => Promise.reject(new Error("a wrong mapping"))),
    { message: "a wrong mapping" },
  );
});

t.test("a restart policy does not hide that the host killed a node", async (t) => {
  const cluster = { unexpectedExits: () => [{ ...exit, isRestarted: true, isOutOfMemory: true }] };
  await t.rejects(
    whileAllLive(cluster, never, () => new Promise((resolve) => setImmediate(resolve))),
    { code: "E_NODE_EXITED" },
  );
});

t.test("a failed assertion at the first start is a finding only if the node was up", async (t) => {
  const crash = { ...exit, report: { kind: "assertion", at: 0, signature: "argc == 4" } } as const;
  async function crashWith(up: string, ready?: object) {
    const cluster = {
      control: { nodes: ["n1", "n2"] },
      unexpectedExits: () => [crash],
      checkReady: async (node: string) => ({ isReady: node === up }),
    };
    const status = (_env: unknown, node: string, _ms: number, done: (probe: object) => void) =>
      done({ kind: node === up ? "answers" : "silent" });
    const env = { clock: { now: () => 0 } };
    const options = { cluster, system: { source: {}, status, ready }, env, signal: never };
    const error = await untilHealthy(options as never).catch((thrown) => thrown);
    t.equal(error.code, "E_NODE_EXITED");
    return crashBehind(error);
  }

  for (const ready of [undefined, { place: "system.yaml" }]) {
    t.equal(await crashWith("n1", ready), undefined);
    t.match(await crashWith("n2", ready), crash);
  }
  const cluster = { unexpectedExits: () => [crash] };
  const work = () => new Promise<void>((resolve) => setImmediate(resolve));
  t.equal(await whileAllLive(cluster, never, work).catch(crashBehind), crash);
});
