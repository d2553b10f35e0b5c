import { text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { beginWith, checkLinearizable, type Model, type Op, type Operation } from "porcupine-ts";
import { checkWithoutCustom, pairOperations, toColumns } from "porcupine-ts/internal";
import type { CustomCheck } from "../../../workloads/src/custom-check.ts";
import type { CustomChecker, Rejections } from "./api.ts";
import { operationsByLine } from "./client-operations.ts";
import { serveModule } from "./serve-module.ts";

// The process that executes a custom model or checker.

export type ModuleJob = Exclude<CustomCheck, { kind: "program" | "rule" }> & {
  readonly onlyLoad: boolean;
};

async function run({
  default: exported,
}: {
  default: Model & CustomChecker<unknown>;
}): Promise<unknown> {
  const history = (await text(process.stdin)).split("\n").slice(0, -1);
  const lines: Op[] = history.map((line) => JSON.parse(line));
  if (job.kind === "model") {
    if ((["init", "step", "key"] as const).some((name) => typeof exported?.[name] !== "function")) {
      throw new TypeError("expected `export default defineModel({ init, step })`");
    }
    if (job.onlyLoad) return void exported.init();
    return checkWithoutCustom(lines, exported.functions, (own) => checkModel(exported, own, job));
  }
  if (typeof exported !== "function") {
    throw new TypeError("expected `export default defineChecker((history) => ...)`");
  }
  if (job.onlyLoad) return undefined;
  const operations = [...new Set(operationsByLine(lines).values())];
  const result = await exported({ operations, lines, options: job.options });
  // A promise that the checker did not await may have been rejected, which must end this process.
  await setImmediate();
  return result;
}

function checkModel(
  own: Model & Rejections,
  lines: readonly Op[],
  job: ModuleJob & { kind: "model" },
) {
  const { rejections = [] } = own;
  const model: Model = {
    reason: (core) => {
      const [last] = core.slice(-1).map((one) => own.describeOperation(one));
      return core.length > 1
        ? `the model allows no order of ${core.length} operations, of which the last is ${last}`
        : `the model does not allow ${last}`;
    },
    ...own,
    name: job.name,
    init: () => frozen(own.init()),
    step: (state, operation) => frozen(checkedStep(own, state, operation)),
  };
  // Pairing drops failed operations, except for built-in rejections such as a lock's `held`. The model's own rejections borrow
  // that name, and get their real error back afterwards.
  const ops = lines.map((op) =>
    op.type === "fail" && rejections.includes(op.error ?? "") ? { ...op, error: "held" } : op,
  );
  const operations = pairOperations(ops).map((one) =>
    one.outcome === "refused" ? { ...one, error: lines[one.return]?.error ?? "" } : one,
  );
  // The search stops before the process is killed, so that it can say how far it got.
  const shouldStop = (): boolean => performance.now() > 0.8 * job.timeoutMs;
  const budget = { stepsMax: Number.POSITIVE_INFINITY, configurationsMax: 8_000_000, shouldStop };
  return checkLinearizable(beginWith(model, job.initial), toColumns(operations, ops), budget);
}

const typeGuard = {
  get: () => {
    throw new TypeError("a model's operation has no `type`; use `outcome`");
  },
};

/** Turns the mistakes with which a model would allow every history into errors. */
function checkedStep(own: Model, state: unknown, operation: Operation): unknown {
  if (!("type" in operation)) Reflect.defineProperty(operation, "type", typeGuard);
  const next = own.step(state, operation);
  if (next instanceof Promise) {
    next.catch(() => undefined);
    throw new TypeError("`step` must not be async");
  }
  const isValue = [state, operation.input, operation.output].some(
    (one) => typeof one === "boolean",
  );
  if (typeof next === "boolean" && !isValue) {
    throw new TypeError(
      `\`step\` returned ${next}; return the next state, or undefined to reject the operation`,
    );
  }
  return next;
}

/** The search returns to earlier states, so a `step` that changes one must throw instead of causing a wrong verdict. */
function frozen(state: unknown): unknown {
  if (Object.isFrozen(state) || ArrayBuffer.isView(state)) return state;
  for (const part of Object.values(Object.freeze(state) as object)) frozen(part);
  return state;
}

const job: ModuleJob = JSON.parse(process.argv[2] ?? "");
await serveModule(job.file, run);
