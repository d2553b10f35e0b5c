import type { Anomaly } from "../contracts/anomaly.ts";
import type { Budget, Progress } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import { refuseForeignRows } from "../contracts/refuse-foreign.ts";
import type { Operations } from "../history/operations.ts";
import { decide } from "./decide.ts";
import { explainInvalid } from "./explain-invalid.ts";
import { progressOf } from "./progress.ts";

/** The verdict on a history, with its proof. */
export type Certificate =
  | {
      readonly verdict: "valid";
      /** Rows of each partition in an order that the model allows, for `verifyWitness`. */
      readonly orders: readonly Int32Array[];
    }
  | { readonly verdict: "invalid"; readonly anomaly: Anomaly }
  /** The budget ran out first. */
  | {
      readonly verdict: "unknown";
      readonly reason: "time" | "steps" | "memory";
      readonly progress: Progress;
    };

/** Decides a history and proves it. Throws `HistoryError` for operations that the model cannot read. */
export function certify(model: Model, operations: Operations, budget: Budget): Certificate {
  refuseForeignRows(model, operations);
  const decision = decide(model, operations, budget);
  switch (decision.verdict) {
    case "valid":
      return { verdict: "valid", orders: [...decision.witnesses()] };
    case "invalid":
      return {
        verdict: "invalid",
        anomaly: explainInvalid(model, operations, decision, budget),
      };
    case "unknown":
      return {
        verdict: "unknown",
        reason: decision.reason,
        progress: progressOf(model, operations, decision),
      };
  }
}
