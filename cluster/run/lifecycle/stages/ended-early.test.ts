import t from "tap";
import type { ProcessExit } from "../../../interfaces/exits.ts";
import { whileAllLive } from "./ended-early.ts";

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
