import { checker as answers } from "./checkers/answers.ts";
import { checker as eventually } from "./checkers/application/eventually.ts";
import { checker as starts } from "./checkers/application/starts.ts";
import { checker as trials } from "./checkers/application/trials.ts";
import { checker as changeFeed } from "./checkers/collections/change-feed.ts";
import { checker as counter } from "./checkers/collections/counter.ts";
import { checker as partitionedLog } from "./checkers/collections/partitioned-log.ts";
import { checker as queue } from "./checkers/collections/queue.ts";
import { checker as records } from "./checkers/collections/records.ts";
import { checker as removableSet } from "./checkers/collections/removable-set.ts";
import { checker as set } from "./checkers/collections/set.ts";
import { checker as setFull } from "./checkers/collections/set-full.ts";
import { checker as uniqueIds } from "./checkers/collections/unique-ids.ts";
import { checker as bank } from "./checkers/constraints/bank.ts";
import { checker as predicate } from "./checkers/constraints/predicate.ts";
import { checker as semaphore } from "./checkers/constraints/semaphore.ts";
import { checker as logs } from "./checkers/logs.ts";
import { checker as causal } from "./checkers/order/causal.ts";
import { checker as conditionalWrites } from "./checkers/order/conditional-writes.ts";
import { checker as convergence } from "./checkers/order/convergence.ts";
import { checker as linearizable } from "./checkers/order/linearizable.ts";
import { checker as monotonic } from "./checkers/order/monotonic.ts";
import { checker as sessionGuarantees } from "./checkers/order/session-guarantees.ts";
import { checker as staleness } from "./checkers/order/staleness.ts";
import { checker as transactions } from "./checkers/order/transactions.ts";
import { checker as znodes } from "./checkers/order/znodes.ts";
import { checker as liveness } from "./checkers/recovery/liveness.ts";
import { createChecker as createRecovery } from "./checkers/recovery/recovery.ts";
import { checker as service } from "./checkers/recovery/service.ts";
import { createChecker as createStats } from "./checkers/stats.ts";
import type { Checker } from "./contracts/checker.ts";
import type { Op } from "./history/history.ts";
import { models } from "./models.ts";

// One line per checker. A test asserts that this list matches the files in checkers/ and its subdirectories.
const list: readonly Checker[] = [
  answers,
  bank,
  causal,
  changeFeed,
  conditionalWrites,
  convergence,
  counter,
  eventually,
  linearizable,
  liveness,
  logs,
  monotonic,
  partitionedLog,
  predicate,
  queue,
  records,
  createRecovery(isReadOnly),
  removableSet,
  semaphore,
  service,
  sessionGuarantees,
  set,
  setFull,
  staleness,
  createStats(isReadOnly),
  transactions,
  starts,
  trials,
  uniqueIds,
  znodes,
];

/** Every checker by its name. */
export const checkers: Readonly<Record<string, Checker>> = Object.fromEntries(
  list.map((checker) => [checker.name, checker]),
);

/** The functions that a model or a checker declares to be reads. */
const readFunctions: ReadonlySet<string> = new Set(
  [...Object.values(models), ...list].flatMap(({ reads = [] }) => reads),
);

/** Whether an operation changes nothing: a read, or a transaction of reads. */
export function isReadOnly({ f, value, custom }: Pick<Op, "f" | "value" | "custom">): boolean {
  if (custom !== undefined) return custom === "read";
  if (readFunctions.has(f)) return true;
  return (
    f === "txn" && Array.isArray(value) && value.every((part) => ["r", "poll"].includes(part?.[0]))
  );
}
