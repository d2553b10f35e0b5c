import { plural } from "../../../base/plural.ts";
import { accountFor } from "../../../contracts/accounting.ts";
import type { Budget, CheckOptions, CheckResult } from "../../../contracts/checker.ts";
import { worstFirst } from "../../../contracts/ranking.ts";
import type { Story } from "../../../contracts/story.ts";
import type { Operations } from "../../../history/operations.ts";
import { Allowance } from "../allowance.ts";
import { describeRow, Findings } from "../findings.ts";
import { isReadAt, whyUnused } from "../reads.ts";
import { timelines } from "../timelines.ts";
import { type DataType, dataTypesOf } from "../versions.ts";
import { type Collection, collectionOf } from "./collection.ts";
import { traceEffects, type Violation } from "./effects.ts";
import { type Register, registerOf } from "./register.ts";
import { chooseSources } from "./search.ts";
import { findSources } from "./sources.ts";

// The common part of `staleness`, `session-guarantees` and `conditional-writes`. The source of a read is the write that it
// returned. If values repeat, a search chooses the sources, and a key passes if some choice satisfies the guarantee.

export const initialOption = {
  type: ["string", "number", "boolean", "array"],
  description: "The value that every key holds before the first operation. Default: no value.",
} as const;

/** One guarantee, for each family of data types. On a register, choosing more sources must never remove a violation. */
export type Rules<Evaluation> = {
  onRegister(register: Register): Evaluation;
  onCollection(collection: Collection): Evaluation;
  holds(evaluation: Evaluation): boolean;
};

/** The steps of the search for sources, which take some seconds in all. A step is one operation in one attempt. */
const stepsMax = { perKey: 10_000_000, inAll: 30_000_000 };

class OutOfSteps extends Error {}

/** Applies a guarantee to each key, after the rule that every read must be explainable. */
export class CheckedKeys<Evaluation> {
  readonly evaluations: Evaluation[] = [];
  /** Starts with the violations of the shared rule. */
  readonly findings: Findings = new Findings();
  readonly #operations: Operations;
  readonly #budget: Budget;
  readonly #skipped = new Map<number | undefined, "unsupported" | "undecided">();
  readonly #allowance: Allowance;

  constructor(
    operations: Operations,
    { initial = null }: CheckOptions,
    budget: Budget,
    rules: Rules<Evaluation>,
  ) {
    this.#operations = operations;
    this.#budget = budget;
    this.#allowance = new Allowance(budget, stepsMax.inAll);
    const keys = timelines(operations);
    const types = dataTypesOf(operations, keys);
    for (const [at, timeline] of keys.entries()) {
      const type = withInitial(types[at] ?? null, initial, operations, timeline.calls);
      const key = operations.key[timeline.calls[0] ?? 0];
      if (type === null) this.#skipped.set(key, "unsupported");
      else if (budget.shouldStop()) this.#skipped.set(key, "undecided");
      else if (type === "list" || type === "set") {
        const collection = collectionOf(
          { operations, timeline, isList: type === "list" },
          initial,
          this.findings,
        );
        if (collection !== null) this.evaluations.push(rules.onCollection(collection));
      } else {
        try {
          this.#evaluate(registerOf(operations, timeline, { type, initial }), rules);
        } catch (error) {
          if (!(error instanceof OutOfSteps)) throw error;
          this.#skipped.set(key, "undecided");
        }
      }
    }
  }

  report(violations: readonly Violation[]): void {
    for (const { row, kind, related, expected, reason } of violations) {
      this.findings.addAt(this.#operations, row, kind, () => ({
        related,
        expected: expected(),
        ...(reason !== undefined && { reason, story: storyAt(this.#operations, row, related) }),
      }));
    }
  }

  /** The check's result. `verdict` and `summary` apply if nothing was found or left out. `violated` sums up the findings. */
  result({
    violated,
    ...clean
  }: Omit<CheckResult, "anomalies"> & { readonly violated: string | null }): CheckResult {
    const operations = this.#operations;
    const accounting = accountFor(
      operations,
      (row) => this.#skipped.get(operations.key[row]) ?? whyUnused(operations, row),
    );
    const { anomalies, count } = this.findings;
    const result = {
      ...clean,
      anomalies,
      accounting,
      stats: { ...clean.stats, ...this.findings.totals(operations) },
    };
    const [first] = worstFirst(anomalies);
    if (first !== undefined) {
      const what = violated ?? `the writes cannot explain ${plural(count, "result")}`;
      const summary = `${what}; op ${first.operation}: expected ${first.expected}; ${first.observed}`;
      return { ...result, verdict: "invalid", summary };
    }
    const { undecided, unsupported } = accounting.skipped;
    if (undecided !== undefined) {
      const summary = `a limit stopped the check of ${plural(undecided, "operation")}; if values repeat, write unique values or use more keys`;
      return { ...result, verdict: "unknown", summary };
    }
    if (unsupported === undefined) return result;
    const summary = `skipped ${plural(unsupported, "operation")} on keys that are not registers, versioned keys, strings, lists or sets`;
    return { ...result, verdict: this.evaluations.length === 0 ? "vacuous" : "unknown", summary };
  }

  #evaluate(register: Register, rules: Rules<Evaluation>): void {
    const own = new Allowance(this.#budget, stepsMax.perKey);
    const spend = (steps: number): void => {
      if (!own.spend(steps) || !this.#allowance.spend(steps)) throw new OutOfSteps();
    };
    const holds = (): boolean =>
      traceEffects(register).length === 0 && rules.holds(rules.onRegister(register));
    const choices = findSources(register, spend);
    if (choices.length > 0 && holds()) {
      chooseSources(choices, () => {
        spend(register.accesses.reduce((sum, { shown }) => sum + (shown?.length ?? 1), 0));
        return holds();
      });
    }
    this.report(traceEffects(register));
    this.evaluations.push(rules.onRegister(register));
  }
}

/** A key with only reads, or only appends, may merely look like a list. Its initial value is then the better evidence. */
function withInitial(
  type: DataType | null,
  initial: unknown,
  operations: Operations,
  rows: Int32Array,
): DataType | null {
  if (type !== "list" || initial === null || Array.isArray(initial)) return type;
  const reads = rows.filter((row) => isReadAt(operations, row)).length;
  if (reads === 0) return "string";
  return reads === rows.length ? "register" : type;
}

function storyAt(operations: Operations, wrong: number, related: readonly number[]): Story {
  const rows = [...new Set([...related, wrong])]
    .sort((a, b) => a - b)
    .map((row) => ({
      at: `op ${operations.index[row]}`,
      cells: [
        { text: describeRow(operations, row), ...(row === wrong && { mark: "wrong" as const }) },
      ],
    }));
  return { title: "The operations in the order of their invocation", columns: ["operation"], rows };
}
