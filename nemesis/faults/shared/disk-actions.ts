import type { Control, Done } from "../../../cluster/interfaces/control.ts";
import { type FileDamage, plainDisk } from "../../../cluster/interfaces/disks.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import { forEach, inTurn } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, Instance, Observation } from "../../fault.ts";
import { type DiskKind, diskKind } from "./disk-kinds.ts";

type Action = "kill" | "start" | "shape" | "unshape" | FileDamage["action"];

/** The driver calls of the `disk` fault. `shape` makes a disk slow, full, stalled or failing, and `unshape` ends that. */
export const diskActions: Required<Pick<Fault, "inject" | "heal" | "healAgain">> = {
  inject: perform(({ damage, restarts }) => {
    if (damage === "restore") return ["kill", "copy", "start"];
    if (damage !== undefined) return ["kill", damage];
    return restarts ? ["kill", "shape", "start"] : ["shape"];
  }),

  heal: perform((kind, instance, hasRealDisks) => {
    if (kind.damage === "restore") return ["kill", "restore", "start"];
    // Many stores reject writes after a disk error until they are restarted, and still pass their health checks.
    if (hasRealDisks && kind.node === "ends") return ["kill", "unshape", "start"];
    return keepHealed(kind, instance);
  }),

  healAgain: perform((kind, instance) => (kind.damage ? [] : keepHealed(kind, instance))),
};

function keepHealed(kind: DiskKind, instance: Instance): Action[] {
  if (kind.damage !== undefined) return ["start"];
  return ["unshape", isKeptAway(instance) ? "kill" : "start"];
}

/** The node cannot detect that it lost data, so the heal must keep it down. */
export function isKeptAway({ detail, effect }: Instance): boolean {
  return diskKind(detail["kind"]).node === "deceived" && effect.retired !== undefined;
}

export function chanceOf(detail: Observation): number {
  return Number(detail["chancePermille"] ?? 1000);
}

export function patternOf(detail: Observation): string {
  return String(detail["files"] ?? "*");
}

export function marginOf({ marginBytes }: Observation): number | undefined {
  return typeof marginBytes === "number" ? marginBytes : undefined;
}

/** Performs the actions in order on each target. */
function perform(
  actionsOf: (kind: DiskKind, instance: Instance, hasRealDisks: boolean) => readonly Action[],
): Fault["inject"] {
  return ({ control }, instance, done) => {
    const { targets, detail } = instance;
    const hasRealDisks = control.probeDisk !== undefined;
    const kind = diskKind(detail["kind"], hasRealDisks);
    const actions = actionsOf(kind, instance, hasRealDisks);
    const onNode = (node: NodeName, next: Done): void =>
      inTurn(
        actions.map((action) => (step) => act(control, action, { node, kind, detail }, step)),
        next,
      );
    forEach(targets, onNode, done);
  };
}

function act(
  control: Control,
  action: Action,
  { node, kind, detail }: { node: NodeName; kind: DiskKind; detail: Observation },
  done: Done,
): void {
  if (action === "kill" || action === "start") control[action](node, done);
  else if (action === "unshape") control.setDisk(node, null, done);
  else if (action === "shape") {
    const shape = kind.shape?.(chanceOf(detail), Number(detail["slowMs"] ?? 0));
    const errorAt = kind.hasNth ? Number(detail["nth"] ?? 0) : 0;
    control.setDisk(node, { ...plainDisk, ...shape, errorAt }, done);
  } else if (control.damageFiles === undefined) done(new Error("this driver cannot damage files"));
  else {
    const damage = { action, pattern: patternOf(detail), seed: Number(detail["seed"] ?? 0) };
    control.damageFiles(node, { ...damage, marginBytes: marginOf(detail) }, done);
  }
}
