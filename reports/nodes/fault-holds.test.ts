import type { Op } from "porcupine-ts";
import t from "tap";
import { duringBand } from "../explanation/nodes/nearest-fault.ts";
import { tableOf } from "../operations/table-builder.ts";
import type { FaultResult } from "../result.ts";
import { faultBands, heldFrom } from "./fault-bands.ts";
import { asFelt, type Signs } from "./fault-holds.ts";

const second = 1e9;
const pause: FaultResult = {
  id: "f-1",
  fault: "pause",
  targets: ["n1"],
  detail: {},
  effect: { paused: ["n1"] },
  injectedAt: 10 * second,
  healedAt: 14 * second,
  effective: true,
  evidence: "",
  skipped: null,
};
const crash: FaultResult = {
  ...pause,
  fault: "crash-point",
  detail: { point: "after-replace" },
  effect: { down: ["n1"] },
};

/** Gets that `node` served, each taking 10 ms. */
function answers(...seconds: readonly number[]): Signs["table"] {
  const ops = seconds.flatMap((at, index): Op[] => [
    {
      index: 2 * index,
      time: at * second - 1e7,
      process: index,
      type: "invoke",
      f: "get",
      key: "k",
    },
    {
      index: 2 * index + 1,
      time: at * second,
      process: index,
      type: "ok",
      f: "get",
      key: "k",
      node: "n1",
    },
  ]);
  return tableOf(ops);
}

/** Describes each effect that occurred, with its times. */
function told(fault: FaultResult, signs: Partial<Signs>): string {
  const endNs = 30 * second;
  const known = { table: answers(), lives: {}, endNs, ...signs };
  const [band] = asFelt(faultBands([fault], endNs), known);
  if (band === undefined) return "no fault";
  return band.touched
    .map((effect) => `${effect.clause} ${duringBand(band, effect)}`)
    .join(", ")
    .replaceAll("was down ", "");
}

/** When n1 was up, in seconds. */
function up(...lives: readonly (readonly [number, number])[]): Pick<Signs, "lives"> {
  return { lives: { n1: lives.map(([from, to]) => ({ from: from * second, to: to * second })) } };
}

t.test("responses after a pause was requested show that it had not yet taken effect", async (t) => {
  t.equal(told(pause, {}), "was paused from 10.0 s to 14.0 s");
  t.equal(
    told(pause, { table: answers(9, 10.2, 10.5, 13.9, 15) }),
    "was paused from 10.5 s (requested at 10.0 s) to 14.0 s",
  );
  const [late] = asFelt(faultBands([pause], 1), { table: answers(10.2), lives: {}, endNs: 1 });
  t.equal(late === undefined ? 0 : heldFrom(late), 10.2 * second);
  const [free] = faultBands([{ ...pause, effect: {} }], 1);
  t.equal(free === undefined ? 0 : heldFrom(free), 10 * second, "it touched no node");
  const always = answers(10.3, 11, 11.5, 12, 12.5, 13, 13.5);
  t.equal(
    told(pause, { table: always }),
    "was paused from 10.0 s to 14.0 s",
    "it was never silent",
  );
});

t.test("a crash point takes a node down when it is hit, not when it is armed", async (t) => {
  t.equal(told(crash, up([0, 12], [14.3, 29.5])), "from 12.0 s (armed at 10.0 s) to 14.3 s");
  t.equal(told(crash, up([0, 12])), "from 12.0 s (armed at 10.0 s) to 14.0 s", "it gave up then");
  const unknown = { ...crash, effective: null };
  t.equal(told(unknown, up([0, 3], [4, 29.5])), "", "it did not come there");
  t.equal(told(unknown, {}), "from 10.0 s to 14.0 s (not verified)", "nobody knows");
  const late = { ...crash, injectedAt: 28 * second, healedAt: 29.5 * second };
  t.equal(told(late, up([0, 28.5])), "from 28.0 s to 29.5 s", "no silence shows before the end");
});

t.test(
  "a disk fault takes a node down from its last trace line to its next start, if at all",
  async (t) => {
    const disk = (kind: string, effect: FaultResult["effect"]): FaultResult => {
      return { ...crash, fault: "disk", detail: { kind }, effect: { disks: ["n1"], ...effect } };
    };
    const full = disk("full", { down: ["n1"] });
    t.equal(
      told(full, up([0, 10.62], [10.71, 29.5])),
      "had a full disk from 10.0 s to 14.0 s, from 10.62 s to 10.71 s",
    );
    t.equal(told(full, up([0, 29.5])), "had a full disk from 10.0 s to 14.0 s", "it never wrote");
    t.equal(told(full, {}), "had a full disk from 10.0 s to 14.0 s", "nobody knows");
    t.equal(
      told(full, up([0, 9.9], [10.2, 11], [14.1, 29.5])),
      "had a full disk from 10.0 s to 14.0 s, from 10.00 s to 10.20 s, from 11.0 s to 14.1 s",
      "killed to be started on it, it ended by itself",
    );
    const rot = disk("rot", { down: ["n1"], retired: ["n1"] });
    const rotten = "had disk corruption from 10.0 s to 14.0 s";
    t.equal(told(rot, up([0, 9.9])), `${rotten}, was permanently down from 10.0 s onward`);
    t.equal(
      told(rot, up([0, 9.9], [10.2, 29.5])),
      `${rotten}, from 10.00 s to 10.20 s`,
      "unharmed",
    );
    const deceived = disk("lost-writes", { retired: ["n1"] });
    t.equal(
      told(deceived, up([0, 13.8])),
      "had a disk that lost writes from 10.0 s to 14.0 s, was permanently down from 14.0 s onward",
    );
  },
);
