import { anomalyBlocks } from "../../../../reports/exports/anomaly-blocks.ts";
import {
  type Block,
  code,
  compose,
  heading,
  list,
  paragraph,
  short,
  table,
  text,
  verbatim,
} from "../../../../reports/exports/markdown.ts";
import type { RunFiles } from "../../../../reports/run-files.ts";
import type { ViewModel } from "../../../../reports/view-model.ts";
import { asSentence } from "../../../../reports/wording/describe.ts";
import { withVariantName } from "../../../../reports/wording/variant.ts";
import type { SharedRun } from "../../../interfaces/shared-run.ts";
import { logExcerpts } from "./log-excerpts.ts";

export type BugFacts = {
  /** The archive's name without its ending, which is also the folder in it. */
  readonly name: string;
  readonly files: RunFiles;
  readonly view: ViewModel;
  readonly steps: readonly string[];
  /** Sentences on how minimal the steps are, and how often they fail. */
  readonly minimal: string;
  readonly rate: string;
  /** The files that configure the system and the test. */
  readonly configuration: readonly (readonly [file: string, text: string])[];
  readonly shared: SharedRun;
};

const listedMax = 10;
const versionLabels: readonly (readonly [RegExp, string])[] = [
  [/^version$/, "System under test"],
  [/^packages$/, "Debian packages"],
  [/^image of (.*)/, "Image of $1"],
  [/^engine$/, "Docker"],
  [/^kernel$/, "Kernel"],
  [/^machine$/, "Machine"],
  [/^node$/, "Node.js"],
];

const say = (sentence: string): Block => paragraph(text(sentence));
const section = (title: string, ...blocks: Block[]): Block[] => [
  heading(2, text(title)),
  ...blocks,
];

/** A GitHub issue for the maintainers of the system under test, who may never have heard of Whitewater. */
export function formatBugReport(facts: BugFacts): string {
  const { view, steps, minimal, rate } = facts;
  const { result, bands } = view;
  const [focus] = view.focuses;
  const system =
    withVariantName(result.subject, result.variant) +
    (result.bug === null ? "" : ` with planted bug ${result.bug}`);
  const kinds = [...new Set(bands.map(({ kind }) => kind))];
  const title = `${focus?.title ?? "Anomaly"} in ${system}${kinds.length === 1 ? ` under a ${kinds[0]} fault` : ""}`;
  const observed = asSentence(focus?.sentence ?? result.sentence);
  const expected =
    focus?.checker === "linearizable"
      ? "The operations are linearizable: each takes effect at one instant between its request and its response."
      : `No anomaly in the ${focus?.checker ?? "configured"} check of the workload below.`;
  const numbered = { ...list(steps.map((step) => [text(short(step))])), ordered: true };
  const sections = [
    [
      heading(1, text(title)),
      say(`${focus?.meaning ?? ""} ${rate}`.trim()),
      say(
        "Whitewater found this. It is a Jepsen-style test tool: it runs concurrent clients against a cluster, injects faults, records every request and response, and checks that record. Times are in seconds since the clients started, and ◆ marks the operation whose result is wrong.",
      ),
    ],
    section("Steps to reproduce", say(minimal), numbered),
    section("Expected result", say(expected)),
    section(
      "Observed result",
      say(short(observed, 1200)),
      // The heading and the meaning are already at the top.
      ...(focus === undefined
        ? []
        : anomalyBlocks(focus, { bands, headline: focus.sentence, again: "" }).slice(2)),
    ),
    section("Versions", versions(view)),
    section("Run the test", ...howToRun(facts)),
    section("Log lines", ...logExcerpts(facts.files, view)),
    // One section each, so that a long file does not displace the others.
    section("Configuration"),
    ...facts.configuration.map(([title, value]) => [
      paragraph(code(title)),
      verbatim(value.trimEnd(), /\.ya?ml$/.test(title) ? "yaml" : null),
    ]),
  ];
  // GitHub accepts 65,536 characters.
  return compose(sections, { bytesMax: 60_000, leftOut: "The rest is in the archive." });
}

function versions({ result: { provenance, seed } }: ViewModel): Block {
  const rows = versionLabels.flatMap(([pattern, label]) =>
    Object.entries(provenance)
      .filter(([key]) => pattern.test(key))
      .map(([key, value]) => [key.replace(pattern, label), value]),
  );
  const unknown =
    "system" in provenance && !("version" in provenance)
      ? [["System under test", "not recorded"]]
      : [];
  const own = [
    "Whitewater",
    `${provenance["whitewater"]} (commit: ${provenance["commit"]}), seed ${seed}`,
  ];
  return table([
    [text("Component"), text("Version")],
    ...[...unknown, ...rows, own].map(([label = "", value = ""]) => [
      text(label),
      code(short(value)),
    ]),
  ]);
}

function howToRun({ name, view: { result }, shared }: BugFacts): Block[] {
  const { driver, provenance } = result;
  const { variables, masked, omitted } = shared;
  const version = provenance["whitewater"];
  const needs = [
    `Node.js 20.12 or later${driver === "docker" ? ", Docker," : ""} and Whitewater ${version}, which is not on npm. Run \`npm pack\` in its repository, then \`npm install --global whitewater-${version}.tgz\`.`,
    ...(driver === "running" ? ["A running cluster, with its addresses in the system file."] : []),
    ...variables.map(
      (one) =>
        `The environment variable \`${one}\`. For a password, choose any value of at least 8 characters.`,
    ),
    ...masked
      .slice(0, listedMax)
      .map((path) => `A secret of your choice in place of each \`***\` in \`run/${path}\`.`),
    ...Object.entries(omitted)
      .slice(0, listedMax)
      .map(
        ([path, why]) =>
          `Your own \`run/${path}\`, if the test uses it. It is not included (${why}).`,
      ),
  ];
  const timing =
    " The failure may depend on timing. `whitewater repro ./run --times 10` repeats the test and counts the failures.";
  return [
    paragraph(
      ...withCode(
        `The attached \`${name}.tar.gz\` holds the test, the full logs, and every request and response. Open \`run/report.html\` in it for an interactive timeline. To run the test, you need:`,
      ),
    ),
    list(needs.map(withCode)),
    verbatim(`tar -xzf ${name}.tar.gz\ncd ${name}\nwhitewater run ./run`, "sh"),
    paragraph(
      ...withCode(
        `The command exits with code 1 if it finds an anomaly.${driver === "sim" ? "" : timing}`,
      ),
    ),
  ];
}

function withCode(sentence: string) {
  return sentence.split("`").map((part, at) => (at % 2 === 0 ? text(part) : code(part)));
}
