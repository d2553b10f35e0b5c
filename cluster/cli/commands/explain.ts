import type { Command } from "commander";
import { nearestName } from "../../../workloads/src/yaml/nearest-name.ts";
import { InputError } from "../../interfaces/errors.ts";
import { type Code, codeGroups } from "../reference/codes/codes.ts";
import { findCodes } from "../reference/codes/find-codes.ts";
import { exitCodeMeanings, exitCodes } from "../terminal/exit-code.ts";
import { createOutput } from "../terminal/output.ts";
import { lists } from "./list.ts";

type Groups = Readonly<Record<string, readonly Code[]>>;
type Explanation = Code & { readonly kind: string };

/** The lists whose names appear in results, by the kind of their entries. */
const listed = {
  fault: "faults",
  schedule: "schedules",
  checker: "checkers",
  model: "models",
  "planted bug": "bugs",
};

/** The families of claims that are about an entry of another kind, such as the fault in `fault/kill`. */
const kindByFamily = new Map([
  ["fault", "fault"],
  ["check", "checker"],
  ["situation", "situation"],
]);

export function declareExplain(command: Command): void {
  command
    .argument("<code...>", "a code, a name or an exit code, as a message or a report shows it")
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
Examples:
  whitewater explain stale read        an anomaly
  whitewater explain G2-item           an anomaly of transactions
  whitewater explain partial-write     a result of explore
  whitewater explain fault/kill        a claim
  whitewater explain new-leader-fails  a situation
  whitewater explain 3                 an exit code`,
    )
    .action(async (words: string[], flags: { readonly json?: boolean }) => {
      const output = createOutput(flags);
      const explanations = explain(words.join(" "), await loadGroups());
      for (const [at, { code, title, kind, meaning }] of explanations.entries()) {
        output.say(`${at === 0 ? "" : "\n"}${code}${title ? `: ${title}` : ""} (${kind})`);
        output.paragraph(meaning, "  ");
      }
      output.json(explanations);
    });
}

async function loadGroups(): Promise<Groups> {
  const groups = { ...codeGroups };
  for (const [kind, list] of Object.entries(listed)) {
    const entries = (await lists.get(list)?.()) ?? [];
    groups[kind] = entries.map(({ name, summary }) => ({ code: name, meaning: summary }));
  }
  groups["exit code"] = Object.entries(exitCodeMeanings).map(([name, meaning]) => {
    const code = exitCodes[name as keyof typeof exitCodes];
    return { code: String(code), meaning, ...(code <= exitCodes.vacuous && { title: name }) };
  });
  return groups;
}

function explain(word: string, groups: Groups): Explanation[] {
  const find = (kind: string, name: string): Explanation[] =>
    findCodes(groups[kind] ?? [], name).map((code) => {
      // Links to the manual lead nowhere in a terminal.
      return { kind, ...code, meaning: code.meaning.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1") };
    });
  const [family = "", name = ""] = word.split("/");
  const found = [
    ...Object.keys(groups).flatMap((kind) => find(kind, word)),
    ...find(kindByFamily.get(family) ?? "", name),
  ];
  if (found.length > 0) return found;
  const known = Object.values(groups).flatMap((codes) => codes.map(({ code }) => code));
  const guess = nearestName(word.replaceAll(" ", "-"), known);
  const advice = guess === undefined ? "See `whitewater explain --help`" : `Did you mean ${guess}?`;
  throw new InputError(`${word} is not a code of Whitewater. ${advice}`);
}
