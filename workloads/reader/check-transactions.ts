import { lengthMax, lengthOf } from "../transaction-length.ts";
import { type Finding, unexpected } from "../yaml/finding.ts";
import { listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";
import type { Registries } from "./registries.ts";

/** Checks the keys that only transactions may use, and that the checks support the clients' operations. */
export function* checkTransactions(
  { operations, check, model }: Mapping,
  { checkers }: Registries,
  keysMax: number = lengthMax,
): Generator<Finding> {
  const written = listIn(operations).map(mappingIn);
  for (const [at, operation] of written.entries()) yield* checkOperation(operation, at, keysMax);
  const hasTransactions = written.some(({ f }) => f === "txn");
  for (const [at, { checker, total = 0 }] of listIn(check).map(mappingIn).entries()) {
    const isOfSingle =
      checker === "linearizable" ||
      checkers.get(String(checker))?.functions?.includes("txn") === false;
    if (hasTransactions && isOfSingle) {
      yield unexpected(
        ["check", at, "checker"],
        "transactions, the checker for txn operations",
        checker,
      );
    } else if (!hasTransactions && checker === "transactions") {
      const fitting = checkers.has(String(model)) ? String(model) : "linearizable";
      yield unexpected(
        ["check", at, "checker"],
        `${fitting}, because the workload has no txn operation`,
        checker,
      );
    } else if (checker === "bank" && total !== 0) {
      yield unexpected(["check", at, "total"], "0, because all accounts start at 0", total);
    }
  }
}

function* checkOperation(operation: Mapping, at: number, keysMax: number): Generator<Finding> {
  const { f, length } = operation;
  if (f !== "txn") {
    for (const key of ["length", "keys", "shape"].filter((name) => name in operation)) {
      const message = `operations[${at}]: ${key} applies only to txn, but the operation is ${f}`;
      yield { path: ["operations", at, key], message, at: "key" };
    }
  } else if (typeof length === "number" || typeof length === "string") {
    const [least, most] = lengthOf({ length });
    if (least < 1 || most < least || most > keysMax) {
      yield unexpected(
        ["operations", at, "length"],
        `1 to ${keysMax} keys, with the smaller number first`,
        length,
      );
    }
  }
}
