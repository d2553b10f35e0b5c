import { dirname } from "node:path";
import { checkers } from "porcupine-ts";
import { driverTraits } from "../../../../reports/drivers.ts";
import { lostWritesClause } from "../../../../reports/explanation/totals.ts";
import { formatMarkdown } from "../../../../reports/exports/markdown.ts";
import type { RunFiles } from "../../../../reports/run-files.ts";
import { anomalyBlocks, suspectSection } from "../../../../reports/summary/anomaly-summary.ts";
import {
  type Block,
  code,
  codeOrText,
  kept,
  list,
  listing,
  type Maybe,
  paragraph,
  present,
  prose,
  type Section,
  section,
  short,
  table,
} from "../../../../reports/summary/blocks.ts";
import type { ViewModel } from "../../../../reports/view-model.ts";
import { accessWords, agentWarning } from "../../../../reports/wording/access.ts";
import { asSentence } from "../../../../reports/wording/describe.ts";
import { describeNodes, nameIn } from "../../../../reports/wording/node-list.ts";
import { shellCommand } from "../../../../reports/wording/pasteable.ts";
import { systemInWords } from "../../../../reports/wording/variant.ts";
import type { Mapping } from "../../../../workloads/src/yaml/yaml-source.ts";
import type { SharedRun } from "../../../interfaces/shared-run.ts";
import type { ImageNeed } from "./image-needs.ts";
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
  readonly images: readonly ImageNeed[];
  /** The entries of the run's `nodes.json`. */
  readonly starts: readonly Mapping[];
};

const commandsMax = 5;
const maskAdvice =
  "A password of your choice in place of each `***`, the same one wherever two services must agree. Secrets were masked in these files, and in no other source file:";
const aboutTimes =
  "These are the recorded times. The workload below has the planned times, which count from the start of the load. A fault starts later if it waits for its target or trigger, and it ends with the load at the latest.";
const versionLabels: readonly (readonly [RegExp, string])[] = [
  [/^version$/, "System under test"],
  [/^packages$/, "Debian packages"],
  [/^image of (.*)/, "Image of $1"],
  [/^engine$/, "Docker"],
  [/^kernel$/, "Kernel"],
  [/^machine$/, "Machine"],
  [/^node$/, "Node.js"],
];

/** A GitHub issue for the maintainers of the system under test, who may never have heard of Whitewater. */
export function formatBugReport(facts: BugFacts): string {
  const { view, steps, minimal, rate } = facts;
  const { result, bands } = view;
  const [focus] = view.focuses;
  const kinds = [...new Set(bands.map(({ kind }) => kind))];
  const title = `${focus?.title ?? "Anomaly"} in ${systemInWords(result)}${kinds.length === 1 ? ` under a ${kinds[0]} fault` : ""}`;
  const observed = asSentence(focus?.sentence ?? result.sentence);
  const evidence = focus ? anomalyBlocks(focus, { bands, headline: focus.sentence }) : [];
  const lost = lostWritesClause(result.checks);
  const head = section(
    null,
    { kind: "title", text: title },
    paragraph(`${focus?.meaning ?? ""} ${lost && `This run had ${lost}. `}${rate}`.trim()),
    paragraph(
      "Whitewater found this. It is a Jepsen-style test tool: it runs concurrent clients against a cluster, injects faults, records each operation and its outcome, and checks that record. Times are in seconds since the start of the run, and ◆ marks the operation whose result is wrong.",
    ),
  );
  const sections = present([
    kept(head),
    section(
      "Steps to reproduce",
      paragraph(focus?.diff ? "The failure needs no other load." : minimal),
      list(steps.map(prose), "steps"),
      bands.length > 0 && paragraph(aboutTimes),
    ),
    section("Expected result", paragraph(expectedResult(view))),
    section("Observed result", paragraph(observed), ...evidence),
    suspectSection(focus?.suspect),
    section("Versions", versions(view)),
    section("Run the test", ...howToRun(facts)),
    addresses(facts, view),
    section("Log lines", ...logExcerpts(facts.files, view)),
    // One section each, so that a long file does not displace the others.
    { heading: "Configuration", blocks: [] },
    ...commands(facts, "command", "Start command"),
    ...commands(facts, "setup", "Setup, repeated until it succeeds,"),
    ...facts.configuration.map(([title, value]) => {
      const language = /\.ya?ml$/.test(title) ? "yaml" : undefined;
      return section(null, paragraph(code(title)), listing(value.trimEnd(), language));
    }),
  ]);
  return formatMarkdown(sections, "the archive");
}

function expectedResult({ focuses: [focus] }: ViewModel): string {
  if (focus?.diff?.rows.length === 0) return "The application works afterwards.";
  if (focus?.diff)
    return "The requests leave a state that they also leave one at a time and without a fault. A name in ‹angle quotes› stands for a value that differs between trials.";
  return checkers[focus?.checker ?? ""]?.linearizes
    ? "The operations are linearizable: each takes effect at one instant between its request and its response."
    : `No anomaly in the ${focus?.checker ?? "configured"} check of the workload below.`;
}

function addresses({ starts }: BugFacts, { result }: ViewModel): Section | null {
  const label = (node: string): string => {
    const zone = nameIn(result.zones, node);
    return describeNodes([node], result) + (zone === undefined ? "" : ` in zone ${zone}`);
  };
  const rows = starts.map(({ address, node }) => [code(String(address)), label(String(node))]);
  return section("Nodes", table(["Address", "Node"], rows));
}

/** The commands as they ran, without templates. Nodes with the same command share a section. */
function commands({ starts }: BugFacts, field: string, title: string): Maybe<Section>[] {
  const scripts = [...new Set(starts.flatMap((start) => start[field] ?? []))];
  const sections = scripts.slice(0, commandsMax).map((script) => {
    const nodes = starts.filter((start) => start[field] === script).map(({ node }) => node);
    return section(
      null,
      paragraph(`${title} on ${nodes.join(", ")}:`),
      listing(String(script), "sh"),
    );
  });
  const rest = paragraph(prose("The commands of the other nodes are in `run/nodes.json`."));
  return [...sections, scripts.length > commandsMax && section(null, rest)];
}

function versions({ result: { provenance, seed } }: ViewModel): Block | null {
  const facts = { ...("system" in provenance && { version: "not recorded" }), ...provenance };
  const rows = versionLabels.flatMap(([pattern, label]) =>
    Object.entries(facts)
      .filter(([key]) => pattern.test(key))
      .map(([key, value]) => [key.replace(pattern, label), codeOrText(short(value))]),
  );
  const own = `${provenance["whitewater"]} (commit: ${provenance["commit"]}), seed ${seed}`;
  return table(["Component", "Version"], [...rows, ["Whitewater", own]]);
}

function localNeeds(provenance: Readonly<Record<string, string>>): string[] {
  const { "local processes": processes, "existing stores": stores, engine } = provenance;
  if (processes === undefined) return [];
  return [
    "The application's runtime and packages. Install them in its folder under `run/system`, for example with `npm install`.",
    ...(stores
      ? [
          `Servers for tests, with the databases and accounts that the system file names: ${stores}.`,
        ]
      : []),
    ...(engine ? ["Docker."] : []),
  ];
}

function howToRun({ name, view: { result }, shared, images }: BugFacts): Maybe<Block>[] {
  const { driver, provenance, access } = result;
  const { requirement, isDeterministic } = driverTraits(driver);
  const version = provenance["whitewater"];
  const variable = (name: string) =>
    `The environment variable \`${name}\`. For a password, choose any value of at least 8 characters.`;
  const quoted = (names: readonly string[]) => names.map((one) => `\`${one}\``).join(", ");
  const masked = quoted(shared.masked.map((path) => `run/${path}`));
  const file = ([path, why]: [string, string]) =>
    `\`run/${path}\`, if the test uses it. It is not included (${why}). ${restoreAdvice(path, why, shared)}`;
  const image = ({ tag, isLocal }: ImageNeed) =>
    `The image \`${tag}\`. ${isLocal ? "It is a local tag, and" : "If no registry has it, it"} is missing from the archive. Ask the reporter for its Dockerfile, or for the output of \`docker save\`.`;
  const needs = [
    `Node.js 26 or later and Whitewater ${version}, which is not on npm. Run \`npm pack\` in its repository, then \`npm install --global whitewater-${version}.tgz\`.`,
    ...(requirement === "" ? [] : [requirement]),
    ...localNeeds(provenance),
    ...(access?.allow.includes("agent")
      ? [`Your consent to \`--allow agent\`. ${agentWarning}`]
      : []),
    ...images.map(image),
    ...shared.variables.map(variable),
    ...(masked === "" ? [] : [`${maskAdvice} ${masked}.`]),
    ...Object.entries(shared.omitted).map(file),
    ...(shared.dependencies.length === 0
      ? []
      : [`The libraries that the test's programs use: ${quoted(shared.dependencies)}.`]),
  ];
  const repro = shellCommand([
    "whitewater",
    "repro",
    "./run",
    "--runs",
    "10",
    ...accessWords(access),
  ]);
  const timing = ` The failure may depend on timing. \`${repro}\` repeats the test and counts the failures.`;
  const intro = `The attached \`${name}.tar.gz\` holds the test, the full logs, and the history of all operations. Open \`run/report.html\` in it for an interactive timeline. To run the test, you need:`;
  const exit = `\`--trust\` lets Whitewater execute the code in \`run\`, so read that first. The command exits with code 1 if it finds an anomaly.${isDeterministic ? "" : timing}`;
  const changed = `These files changed after the run, so the command may now pass: ${quoted(shared.changed.map((path) => `run/${path}`))}. The archive has their new contents. Ask the reporter for the versions that failed.`;
  const script = [
    `tar -xzf ${name}.tar.gz`,
    `cd ${name}`,
    ...shared.installs.map(installCommand),
    `${result.repeat} --trust`,
  ];
  return [
    paragraph(prose(intro)),
    list(needs.map(prose)),
    listing(script.join("\n"), "sh"),
    paragraph(prose(exit)),
    shared.changed.length > 0 && paragraph(prose(changed)),
  ];
}

export function installCommand({ words, restores }: SharedRun["installs"][number]): string {
  if (restores === undefined) return shellCommand(words);
  return `(${shellCommand(["cd", `run/${dirname(restores)}`])} && ${shellCommand(words)})`;
}

function restoreAdvice(path: string, why: string, { installs }: SharedRun): string {
  if (installs.some(({ restores }) => restores === path)) return "A command below installs it.";
  if (why === "private") return "Create it with secrets or keys of your own.";
  return "Ask the reporter for it, and put it at that path.";
}
