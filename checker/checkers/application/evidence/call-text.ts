import { isAcknowledged, type Lookup, type RecordedCall } from "./lookups.ts";

// The wording with which the `eventually` checker describes a call, and the lookup that read the call's object afterwards.

const quotedCharsMax = 300;

export function cut(text: string, charsMax: number = quotedCharsMax): string {
  return text.length > charsMax ? `${text.slice(0, charsMax)}...` : text;
}

export function quote({ request, response = "", lacks }: Lookup): string {
  return lacks ? `${request} had no \`${lacks}\`` : `${request} returned ${cut(response)}`;
}

export function describe({ invocation: { f, key, value } }: RecordedCall): string {
  return [f, key, JSON.stringify(value)].filter((part) => part !== undefined).join(" ");
}

export function describeStep(call: RecordedCall): string {
  const { type, value, error, rejected } = call.completion ?? {};
  if (type === "fail" && !rejected) return `${describe(call)} failed (${error})`;
  const result = JSON.stringify(value);
  const isNews = result !== undefined && result !== JSON.stringify(call.invocation.value);
  return `${describe(call)} ${isNews ? `returned ${cut(result)}` : outcomeOf(call)}`;
}

export function outcomeOf(call: RecordedCall): string {
  if (call.completion?.type === "fail") return `was rejected (${call.completion.error})`;
  return isAcknowledged(call) ? "was acknowledged" : "had an unknown outcome";
}

export function describeAmbiguity(f: string): string {
  return `a failed ${f} may get the same response as a successful one. If its \`ok\` excludes all failures, remove \`ambiguousOk\``;
}
