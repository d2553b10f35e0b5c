import { anomalyBlocks } from "../../../../reports/exports/anomaly-blocks.ts";
import {
  type Block,
  code,
  compose,
  heading,
  list,
  paragraph,
  short,
  strong,
  table,
  text,
  verbatim,
} from "../../../../reports/exports/markdown.ts";
import type { RunFiles } from "../../../../reports/run-files.ts";
import type { ViewModel } from "../../../../reports/view-model.ts";
import { asSentence, formatMoment } from "../../../../reports/wording/describe.ts";
import { withVariantName } from "../../../../reports/wording/variant.ts";
import type { SharedRun } from "../../../interfaces/shared-run.ts";

export type BugFacts = {
  /** The archive's name without its ending, which is also the folder in it. */
  readonly name: string;
  readonly files: RunFiles;
  readonly view: ViewModel;
  readonly steps: readonly string[];
  /** Sentences on how minimal the steps are, and how often they fail. */
  readonly minimal: string;
  readonly rate: string;
  /** The text of the system file, if there is one, and of the workload. */
  readonly configuration: readonly (readonly [file: string, text: string])[];
  readonly shared: SharedRun;
};

const logLinesMax = 12;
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
  const {
    result,
    bands,
    focuses: [focus],
  } = view;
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
        "Whitewater found this. It is a Jepsen-style test tool: it runs concurrent clients against a cluster, injects faults, records every request and response, and checks that record. Times are in seconds since the clients started.",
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
    section("Log lines", ...logLines(facts)),
    section(
      "Configuration",
      ...facts.configuration.flatMap(([file, value]) => [
        paragraph(code(`run/${file}`)),
        verbatim(value.trimEnd(), "yaml"),
      ]),
    ),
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
  const version = result.provenance["whitewater"];
  const { variables, masked, omitted } = shared;
  const paths = (names: readonly string[]) =>
    names
      .slice(0, listedMax)
      .map((path) => `run/${path}`)
      .join(", ") + (names.length > listedMax ? " and others" : "");
  const needs = [
    [
      text(
        `Node.js 20.12 or later${result.driver === "docker" ? ", Docker," : ""} and Whitewater ${version}. Whitewater is not on npm. Run `,
      ),
      code("npm pack"),
      text(" in its repository, then "),
      code(`npm install --global whitewater-${version}.tgz`),
      text("."),
    ],
    ...(result.driver === "running"
      ? [
          [
            text("A running cluster, with its addresses under "),
            code("nodes"),
            text(" in the system file."),
          ],
        ]
      : []),
    ...variables.map((variable) => [
      text("The environment variable "),
      code(variable),
      text(". Its value was removed. For a password, choose any value of at least 8 characters."),
    ]),
    ...(masked.length === 0
      ? []
      : [
          [
            text("A secret of your choice in place of each "),
            code("***"),
            text(` in ${paths(masked)}. Use the same value wherever the same secret is meant.`),
          ],
        ]),
    ...Object.entries(omitted)
      .slice(0, listedMax)
      .map(([path, why]) => [
        text("Your own "),
        code(`run/${path}`),
        text(`, which is not included (${why}).`),
      ]),
  ];
  return [
    paragraph(
      text("The attached "),
      code(`${name}.tar.gz`),
      text(" holds the test, the full logs, and every request and response. Open "),
      code("run/report.html"),
      text(" in it for an interactive timeline. To run the test, you need:"),
    ),
    list(needs),
    verbatim(`tar -xzf ${name}.tar.gz\ncd ${name}\nwhitewater run ./run`, "sh"),
    result.driver === "sim"
      ? say("The command exits with code 1 when it finds the anomaly.")
      : paragraph(
          text(
            "The command exits with code 1 when it finds an anomaly. The failure depends on timing: ",
          ),
          code("whitewater repro ./run --times 10"),
          text(" repeats the test and counts the failures."),
        ),
  ];
}

/** The lines of each node that are closest to the anomaly, or the last lines of a log without timestamps. */
function logLines({
  files: { logs, around },
  view: {
    focuses: [focus],
    result,
  },
}: BugFacts): Block[] {
  const [first] = focus?.operations.filter(({ part }) => part !== "context") ?? [];
  const at = first?.call ?? focus?.at ?? 0;
  const excerpts = result.nodes.flatMap((node) => {
    const timed = (around.logs[node]?.lines ?? [])
      .toSorted((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at))
      .slice(0, logLinesMax)
      .sort((a, b) => a.at - b.at);
    const isTimed =
      around.windows.length > 0 &&
      around.logs[node]?.alignment !== "none" &&
      !focus?.lastLines.length;
    const lines = isTimed
      ? timed.map((line) => `[${formatMoment(line.at, 3)}] ${line.text}`)
      : (logs[node] ?? "").split("\n").filter(Boolean).slice(-logLinesMax);
    const label = isTimed ? `, around ${formatMoment(at)}:` : ", last lines:";
    return lines.length === 0
      ? []
      : [
          paragraph(strong(node), text(label)),
          verbatim(lines.map((line) => short(line, 300)).join("\n")),
        ];
  });
  return excerpts.length > 0 ? excerpts : [say("The nodes logged nothing around the anomaly.")];
}
