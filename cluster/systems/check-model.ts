import { checkers } from "porcupine-ts";
import { type ConsistencyLevel, models } from "../../workloads/src/models/models.ts";
import { type Diagnostic, problemAt, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import { builtInModels, writtenOperations } from "./custom-operations.ts";
import { optionKeys, parseGuarantees } from "./guarantees.ts";
import type { SystemConfig } from "./system-config.ts";

/** For some models, no checker can verify a weak guarantee. */
export function* checkGuarantees(written: SystemConfig): Generator<Diagnostic> {
  const { consistency, checkOptions } = parseGuarantees(written);
  const [model] = builtInModels(written);
  if (written.amount !== undefined && !builtInModels(written).includes("counter"))
    yield problemAt(["amount"], "applies only to the model counter");
  if (model === undefined) {
    for (const name of ["consistency", ...optionKeys].filter((key) => key in written))
      yield problemAt([name], "applies only to a built-in model");
    return;
  }
  const { promises, read } = models[model];
  if ("consistency" in checkOptions && read !== "txn") {
    const message = `consistency: an isolation level applies only to the models list-append and rw-register, but the model is ${model}`;
    yield { path: ["consistency"], message, at: "key" };
  }
  for (const name of optionKeys.filter((key) => key in written)) {
    const fitting = Object.keys(models).filter((one) => checkers[one]?.options?.[name]);
    const allowed: unknown[] | undefined = Object(checkers[model]?.options[name]).enum;
    if (allowed?.includes(written[name]) === false)
      yield unexpected([name], `${allowed.join(" or ")} with model ${model}`, written[name]);
    if (fitting.includes(model)) continue;
    const message = `${name}: applies only to the model ${fitting.join(" or ")}, but the model is ${model}`;
    yield { path: [name], message, at: "key" };
  }
  if (model === "semaphore" && written.permits === undefined)
    yield { path: ["model"], message: "model: a semaphore needs `permits`, such as permits: 2" };
  const why = promises[consistency];
  if (typeof why !== "string") return;
  const known = Object.keys(promises).filter(
    (name) => typeof promises[name as ConsistencyLevel] !== "string",
  );
  yield unexpected(
    ["consistency"],
    `${known.join(" or ")} with model ${model} (${why})`,
    consistency,
  );
}

/** The client must be able to do what its model needs. */
export function* checkClient(written: SystemConfig): Generator<Diagnostic> {
  const [model] = builtInModels(written);
  if (model === undefined) return;
  const { required = [], hasConsumers } = models[model];
  const missing = required.filter((f) => writtenOperations(written).every(([own]) => own !== f));
  if (missing.length > 0) {
    const message = `operations: the model ${model} needs ${required.join(", ")}. Add ${missing.join(", ")}`;
    yield { path: ["operations"], message, at: "key" };
  }
  const { client } = written;
  if (hasConsumers && (!client || (typeof client === "object" && (client.outstanding ?? 1) > 1))) {
    const message = `model: each client of ${model} keeps its own consumer, so it needs a client program without \`outstanding\``;
    yield { path: ["model"], message };
  }
}
