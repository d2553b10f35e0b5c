import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import { InputError } from "../../../interfaces/errors.ts";
import { excerptOf, judgeTest } from "./judge-test.ts";
import type { TestRun } from "./run-test.ts";

/** The folder whose tests run, relative to the course: the named one, or else Raft's. */
export function findTestPackage(course: string, named: string | undefined): string {
  const files = readdirSync(course, { recursive: true, encoding: "utf8" });
  const packages = new Set(files.filter((file) => file.endsWith("_test.go")).map(dirname));
  const wanted = named === undefined ? ["raft1", "raft"] : [named.replace(/\/$/, "")];
  const found = wanted.find((name) => packages.has(name));
  if (found !== undefined) return found;
  const advice =
    packages.size === 0
      ? "Restore the course's _test.go files"
      : `Pass --lab with one of ${[...packages].sort().join(", ")}`;
  throw new InputError(`${course} has no tests in ${wanted.join(" or ")}. ${advice}`);
}

/** Applies `--run` and `--skip` to the output of `-test.list`. */
export function selectTests(
  listing: TestRun,
  flags: { readonly run?: string; readonly skip?: string },
): string[] {
  const { ending, output } = listing;
  if (ending.kind !== "exit" || ending.code !== 0) {
    const heading = `before its first test, the lab ${judgeTest("", listing).sentence}`;
    throw new InputError([heading, ...excerptOf(output)].join("\n  "));
  }
  const all = output.match(/^Test[\p{L}\p{N}_]*$/gmu) ?? [];
  const [run, skip] = [patternOf("--run", flags.run), patternOf("--skip", flags.skip)];
  const tests = all.filter((name) => (run?.test(name) ?? true) && !skip?.test(name));
  if (tests.length > 0) return tests;
  throw new InputError(`no test is selected. The lab has ${all.join(", ") || "no tests"}`);
}

function patternOf(flag: string, text: string | undefined): RegExp | undefined {
  try {
    return text === undefined ? undefined : new RegExp(text);
  } catch {
    throw new InputError(`${flag} takes a regular expression, such as '3A|3B', got ${text}`);
  }
}
