import { valueBytesMax } from "../../../cluster/interfaces/utilities/sized-values.ts";
import { groupLoad, groupsOf } from "../groups-and-phases.ts";
import type { OperationSpec } from "../operation-spec.ts";
import { lengthOf } from "../transaction-length.ts";
import { sizedOperations, sizeOf } from "../value-size.ts";
import type { Workload } from "../workload.ts";
import { modelOf } from "../workload-model.ts";
import { type Diagnostic, type Path, unexpected } from "../yaml/diagnostic.ts";
import { operationsIn } from "./operation-lists.ts";
import type { Registries } from "./registries.ts";

const distributions = { exponent: "zipf", hotKeys: "hotspot", hotOperations: "hotspot" } as const;

const megabyte = 2 ** 20;
/** Half of what a client accepts, which leaves room for encodings such as base64 and for chance. */
const responseBytesMax = 8 * megabyte;
/** A built-in system keeps its state in memory, and writes or sends all of it as one string. */
const stateBytesMax = 32 * megabyte;
const logBytesMax = 256 * megabyte;
/** A low estimate of the operations per second of a client without a `rate`. */
const perClient = 50;

/** Checks `keys` and every `size` of a workload that is otherwise valid. `written` is the file's value. */
export function* checkValues(
  workload: Workload,
  written: unknown,
  registries: Registries,
): Generator<Diagnostic> {
  const { keys } = workload;
  for (const [name, choose] of Object.entries(distributions)) {
    if (!(name in keys) || keys.choose === choose) continue;
    const message = `keys: ${name} applies only to choose: ${choose}, but the distribution is ${keys.choose}`;
    yield { path: ["keys", name], message, at: "key" };
  }
  for (const { operation, path } of operationsIn(written)) {
    if (!("size" in operation)) continue;
    if (workload.check.some(({ options }) => options["compaction"] === true))
      yield { path: [...path, "size"], message: "size: is not supported with compaction" };
    else yield* checkSize(operation as OperationSpec, [...path, "size"], workload, registries);
  }
}

function* checkSize(
  operation: OperationSpec,
  path: Path,
  workload: Workload,
  registries: Registries,
): Generator<Diagnostic> {
  const { f, shape, size } = operation;
  const model = modelOf(workload);
  const system = registries.systems.get(workload.subject);
  const { customOperations = [], valueBytesMax: systemMax = valueBytesMax } = system ?? {};
  const custom = [...customOperations].filter(([, { args }]) =>
    Object.values(args).some(({ kind }) => kind === "unique"),
  );
  const allowed = [...(sizedOperations[model] ?? []), ...custom.map(([name]) => name)];
  const [least = 0, most = 0] = sizeOf(operation) ?? [];
  if (!allowed.includes(f) || shape === "read") {
    const message =
      allowed.length === 0
        ? `size: the model ${model} does not support sizes; these models do: ${Object.keys(sizedOperations).join(", ")}`
        : `size: applies only to operations that write a value (${allowed.join(", ")}), and this ${f} writes none`;
    yield { path, message, at: "key" };
  } else if (least < 1 || most < least || most > valueBytesMax) {
    yield unexpected(path, "1B to 1MB, with the smaller size first", size);
  } else if (most > systemMax) {
    yield unexpected(path, `at most ${systemMax}B, the maxValueSize of ${workload.subject}`, size);
  } else {
    const mean = least === most ? least : (most - least) / Math.log(most / least);
    const expected = findExcess(operation, mean, workload, registries);
    if (expected !== null) yield unexpected(path, expected, size);
  }
}

/** Estimates how much data this operation writes. Returns what to change if that is clearly too much. */
function findExcess(
  operation: OperationSpec,
  mean: number,
  workload: Workload,
  { systemFiles }: Registries,
): string | null {
  const { f, keys: count = workload.keys.count } = operation;
  const { subject } = workload;
  const { rotateAfterOps = Number.POSITIVE_INFINITY } = workload.keys;
  const uses = estimateCount(workload, () => true);
  const writes = estimateCount(workload, (one) => one.f === f && one.size === operation.size);
  const keysUsed = f === "txn" ? lengthOf(operation)[1] : 1;
  const isAppend = ["append", "add"].includes(f);
  const grows = isAppend || modelOf(workload) === "list-append";
  const perKey = grows ? Math.max(1, writes / Math.max(count, uses / rotateAfterOps)) : 1;
  const excess = (remedy: string, what: string, bytes: number, limit: number) =>
    bytes <= limit
      ? null
      : `a smaller size, or ${remedy} (${what} about ${Math.ceil(bytes / megabyte)}MB, and the limit is ${limit / megabyte}MB)`;
  const shorter = grows ? "a lower keys.rotateAfterOps" : "a lower length";
  const response = excess(
    shorter,
    "one read would return",
    mean * perKey * keysUsed,
    responseBytesMax,
  );
  if (response !== null || [...(systemFiles?.values() ?? [])].includes(subject)) return response;
  // A key that was rotated out stays in the store.
  const stored =
    grows || f === "create-sequential" ? writes : Math.min(writes, count + uses / rotateAfterOps);
  const fewer = grows ? "a lower rate or duration" : "fewer keys, counting rotated keys";
  // primary-backup has no such option, and compacts its log after 2,000 operations.
  const entries = subject === "kvsrv" ? 0 : Number(workload.options["snapshotEntriesMax"] ?? 2000);
  const sooner =
    "snapshotEntriesMax" in workload.options
      ? "a lower options.snapshotEntriesMax"
      : "a lower rate or duration";
  return (
    excess(fewer, `${subject} would store`, mean * stored, stateBytesMax) ??
    excess(sooner, "each node's log would hold", mean * Math.min(writes, entries), logBytesMax)
  );
}

/** Roughly how often the clients run the operations that match, in all groups and phases. */
function estimateCount(workload: Workload, matches: (operation: OperationSpec) => boolean): number {
  const groups = groupsOf(workload);
  const weightOf = (mix: readonly OperationSpec[]) =>
    mix.reduce((sum, { weight }) => sum + weight, 0);
  let total = 0;
  for (const phase of workload.phases ?? [{ name: "", durationMs: workload.durationMs }]) {
    for (const group of groups) {
      const { operations = [], rate } = groupLoad(group, groups, phase) ?? {};
      const perSecond = rate === undefined ? group.clients * perClient : (rate.from + rate.to) / 2;
      const share = weightOf(operations.filter(matches)) / Math.max(1, weightOf(operations));
      const limit = phase.until?.kind === "writes" ? phase.until.count : Number.POSITIVE_INFINITY;
      total += Math.min(limit, (share * perSecond * phase.durationMs) / 1000);
    }
  }
  return total;
}
