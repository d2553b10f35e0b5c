import type { Op } from "porcupine-ts";
import { messageOf } from "porcupine-ts/internal";
import { type Rule, ruleNames } from "../../../workloads/src/custom-check.ts";
import { clipped } from "../../interfaces/utilities/output-summary.ts";
import { compileTemplate, variablesIn } from "../../systems/compile-template.ts";
import type { CheckerInput, CustomResult } from "./api.ts";

// The custom checker that evaluates a `rule`. Like the user's own, it runs in a process with a time limit.

type Response = Pick<Op, "f" | "key" | "value" | "node" | "process"> & { readonly result: unknown };
/** `index` is that of the invocation. */
type Example = { readonly index: number; readonly text: string };

const shownCharsMax = 400;

// biome-ignore lint/style/noDefaultExport: A custom checker is the default export of its module.
export default function checkRule({ lines, options }: CheckerInput<Rule>): CustomResult {
  const { rule, functions } = options;
  const template = compileTemplate(rule, ruleNames);
  const needsEarlier = variablesIn(rule).includes("earlier");
  const violations: Example[] = [];
  const errors: Example[] = [];
  let count = 0;
  for (const { index, response, earlier } of responsesIn(lines)) {
    if (!functions.includes(response.f)) continue;
    count++;
    try {
      // A rule such as `result.sort()` must not change what the finding quotes.
      const holds = template({ ...structuredClone(response), earlier: needsEarlier && earlier() });
      if (typeof holds !== "boolean")
        throw new Error(`expected true or false, got ${shown(holds)}`);
      if (!holds) violations.push({ index, text: describe(response) });
    } catch (error) {
      errors.push({ index, text: `${messageOf(error)}, when ${describe(response)}` });
    }
  }
  const responses = count === 1 ? "1 response" : `${count} responses`;
  const share = ({ length }: readonly Example[]) => `${length} of ${responses}`;
  // A rule that does not fit some responses may also misjudge the others.
  if (errors[0] !== undefined) {
    const others = violations[0] ? `. It was false for ${share(violations)}` : "";
    const reason = `the rule cannot be evaluated for ${share(errors)}: ${errors[0].text}${others}. Correct the rule`;
    return { verdict: "unknown", reason };
  }
  if (violations[0] !== undefined) {
    const reason = `the rule ${options.title} is false for ${share(violations)}: ${violations[0].text}`;
    return { verdict: "invalid", reason, operations: [violations[0].index] };
  }
  if (count === 0) return { verdict: "vacuous", reason: `no ${functions.join(" or ")} succeeded` };
  return { verdict: "valid", reason: `the rule holds for ${responses}` };
}

/** Each successful operation, with those on its key that had ended before it began. */
function* responsesIn(lines: readonly Op[]) {
  const byKey = new Map<Op["key"], Response[]>();
  const calls = new Map<Op["process"], { readonly call: Op; readonly earlierCount: number }>();
  for (const line of lines) {
    const { process, type, node, value: result = null } = line;
    if (type === "invoke")
      calls.set(process, { call: line, earlierCount: byKey.get(line.key)?.length ?? 0 });
    const open = calls.get(process);
    if (type !== "ok" || process === "nemesis" || open === undefined) continue;
    const { index, f, key, value = null } = open.call;
    const response = { f, key, value, result, node, process } as Response;
    const own = byKey.get(key) ?? [];
    byKey.set(key, own);
    yield { index, response, earlier: () => own.slice(0, open.earlierCount) };
    own.push(response);
  }
}

function describe({ process, f, key, value, result, node }: Response): string {
  const call = [f, key, value !== null && shown(value)].filter(Boolean).join(" ");
  return `client ${process} got ${shown(result)} for ${call}${node ? ` from ${node}` : ""}`;
}

function shown(value: unknown): string {
  return clipped(JSON.stringify(value) ?? "undefined", shownCharsMax);
}
