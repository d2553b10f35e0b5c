import type { RegisterWords } from "../../contracts/explain-register.ts";
import type { Operation } from "../../history/operation.ts";

/** How `read`, `write` and `cas` set and observe a register's value. */
export const words: RegisterWords = { describe: describeOperation, valueSet, valueSeen };

export function casInput(input: unknown): { readonly from: unknown; readonly to: unknown } {
  const pair = Array.isArray(input) ? input : [];
  return { from: pair[0] ?? null, to: pair[1] ?? null };
}

function valueSet({ f, outcome, input }: Operation): unknown {
  if (f === "read" || outcome === "refused") return undefined;
  return f === "cas" ? casInput(input).to : (input ?? null);
}

function valueSeen({ f, outcome, input, output }: Operation): unknown {
  if (f === "read" && outcome === "refused") return null;
  if (f === "write" || outcome !== "ok") return undefined;
  return f === "cas" ? casInput(input).from : (output ?? null);
}

function describeOperation({ process, f, outcome, input, output, error }: Operation): string {
  const seen = f === "read" && outcome === "ok" ? JSON.stringify(output ?? null) : outcome;
  return `client ${process}: ${describeCall(f, input)} -> ${error ?? seen}`;
}

function describeCall(f: string, input: unknown): string {
  if (f === "read") return "read";
  if (f === "write") return `write ${JSON.stringify(input ?? null)}`;
  const { from, to } = casInput(input);
  return `cas ${JSON.stringify(from)} to ${JSON.stringify(to)}`;
}
