import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Test } from "tap";
import { parse } from "yaml";
import { compileNested, compileTemplate } from "../../../../systems/compile-template.ts";
import { problemsOf } from "../../application-template.ts";
import { inferFromRecording } from "../infer-from-recording.ts";

/** Also asserts that the result is a valid system file. Each recorded credential contains `hush`. */
export function infer(t: Test, ...entries: object[]): ReturnType<typeof parse> {
  const har = `\ufeff${JSON.stringify({ log: { entries } })}`;
  const folder = t.testdir({ har, "compose.yaml": "services: { api: { image: api } }" });
  const inferred = inferFromRecording(join(folder, "har"));
  const text = JSON.stringify(inferred);
  t.notMatch(text, /hush/i);
  for (const name of text.match(/APP\w*/g) ?? []) process.env[name] = "from-the-environment";
  const file = parse(inferred.login + inferred.operations);
  const system = { system: "s", compose: "compose.yaml", entry: "api:80", ...file };
  writeFileSync(join(folder, "s.yaml"), JSON.stringify(system));
  t.same(problemsOf(join(folder, "s.yaml")), []);
  return { ...file, steps: file.journeys?.recorded ?? Object.values(file.operations), text };
}

export function fill(source: unknown, values: Record<string, unknown>): unknown {
  return compileNested(source, (text) => compileTemplate(text, Object.keys(values)))(values);
}
