import { messageOf } from "porcupine-ts/internal";
import type {
  Capability,
  Cluster,
  Control,
  Link,
  LinkState,
  MachineNeed,
} from "../../interfaces/control.ts";
import { plainLink } from "../../interfaces/link-shape.ts";
import { call, expectSilence, query, restart, untilWall } from "./observe-node.ts";
import { diskTrials } from "./try-disk-faults.ts";
import { resourceTrials } from "./try-resource-faults.ts";

/** The result of one fault. `problem` is null if its effect appeared and then disappeared after the heal. */
export type Tried = { readonly fault: MachineNeed; readonly problem: string | null };

const wrongByMs = 60_000;
/** Each link fault uses its own direction. */
const cutLink = { from: "n1", to: "n2" };
const shapedLink = { from: "n2", to: "n1" };

/**
 * Injects each fault of `cluster` on the nodes n1 and n2, which run `clock-program.ts`, and checks that it takes effect.
 * Faults on different nodes run in parallel.
 */
export async function tryFaults(cluster: Cluster): Promise<readonly Tried[]> {
  const { control } = cluster;
  const tried: Tried[] = [];
  const attempt = async (fault: Capability, work: () => Promise<void>): Promise<void> => {
    if (!control.capabilities.has(fault)) return;
    const problem = await work().then(() => null, messageOf);
    tried.push({ fault, problem });
  };
  await Promise.all(["n1", "n2"].map((node) => untilWall(cluster, node, () => true)));
  // A link may be probed through its nodes, so both must be up meanwhile.
  await Promise.all([
    attempt("cut", () => tryCut(control)),
    attempt("shape-links", () => tryShape(control)),
    attempt("clock", () => tryClock(cluster)),
    attempt("lose-messages", () => tryLoss(cluster)),
  ]);
  await Promise.all([
    attempt("kill", () => tryKill(cluster)),
    attempt("pause", () => tryPause(cluster)),
  ]);
  const pending = [...diskTrials, ...resourceTrials];
  const workOn = async (node: string): Promise<void> => {
    for (let next = pending.shift(); next !== undefined; next = pending.shift()) {
      const [fault, trial] = next;
      await attempt(fault, () => restart(cluster, node).then(() => trial(cluster, node)));
    }
  };
  await Promise.all(["n1", "n2"].map(workOn));
  return tried;
}

async function tryKill(cluster: Cluster): Promise<void> {
  await call((done) => cluster.control.kill("n1", done));
  await expectSilence(cluster, "n1", "a killed node still responds");
  await restart(cluster, "n1");
}

async function tryPause(cluster: Cluster): Promise<void> {
  await call((done) => cluster.control.pause("n2", done));
  await expectSilence(cluster, "n2", "a paused node still responds");
  await call((done) => cluster.control.resume("n2", done));
  await untilWall(cluster, "n2", () => true);
}

async function tryClock(cluster: Cluster): Promise<void> {
  const isWrong = (wallMs: number) => Date.now() - wallMs > wrongByMs / 2;
  const set = (offsetMs: number) =>
    call((done) => cluster.control.setClock("n1", { offsetMs, rate: 1 }, done));
  await set(-wrongByMs);
  await untilWall(cluster, "n1", isWrong);
  await set(0);
  await untilWall(cluster, "n1", (wallMs) => !isWrong(wallMs));
}

async function tryLoss(cluster: Cluster): Promise<void> {
  const lose = (permille: number) => {
    const loss = { requestsPermille: permille, repliesPermille: permille };
    return call((done) => cluster.control.loseMessages("n2", loss, done));
  };
  await lose(1000);
  await expectSilence(cluster, "n2", "messages still arrive at 100% loss");
  await lose(0);
  await untilWall(cluster, "n2", () => true);
}

async function tryCut(control: Control): Promise<void> {
  await expectLink(control, cutLink, "open", "a link is blocked before any partition");
  await call((done) => control.cut([cutLink], done));
  await expectLink(control, cutLink, "cut", "packets still cross a partition");
  await call((done) => control.join([cutLink], done));
  await expectLink(control, cutLink, "open", "a link stays blocked after the partition is healed");
}

async function tryShape(control: Control): Promise<void> {
  const shape = { ...plainLink, lossPermille: 1000 };
  await call((done) => control.shapeLinks([shapedLink], shape, done));
  await expectLink(control, shapedLink, "cut", "packets still arrive at 100% loss");
  await call((done) => control.shapeLinks([shapedLink], null, done));
  await expectLink(control, shapedLink, "open", "a link still drops packets after it is healed");
}

async function expectLink(
  control: Control,
  link: Link,
  expected: LinkState,
  otherwise: string,
): Promise<void> {
  const [state] = await query<readonly LinkState[]>((done) => control.probeLinks([link], done));
  if (state !== expected) throw new Error(otherwise);
}
