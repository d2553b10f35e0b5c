// Compares the reader with `docker compose config` on each file in testing/samples. In a sample, services named db* are
// the nodes, and `# warning` or `# error` marks each line that the reader must report. `# environment:` sets variables.
// `# profiles:` names the profiles that Compose needs on its command line to start the nodes. `# overrides:` names more files.
import { spawnSync } from "node:child_process";
import { chmodSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { isAlias, isMap, isNode, isSeq, LineCounter, parseDocument } from "yaml";
import { type Problem, WorkloadError } from "../../../workloads/src/yaml/workload-error.ts";
import { type Compose, readCompose } from "./read-compose.ts";
import { factsOfCompose, factsOfReader } from "./testing/compose-facts.ts";
import { mergedProjects } from "./testing/merged-projects.ts";

const samples = new URL("testing/samples/", import.meta.url);
const command = [["docker-compose"], ["docker", "compose"]].find(([program = "", ...args]) => {
  const { stdout } = spawnSync(program, [...args, "config", "--help"], { encoding: "utf8" });
  // Compose 1 cannot print JSON, and `docker` without the plugin prints its own help.
  return /--format/.test(stdout ?? "") && /--services/.test(stdout);
});
const dotenv = { FROM_DOTENV: "from-dotenv" };
const otherFiles = {
  ".env": "TAG=7\nFROM_DOTENV=from-dotenv\nOVERRIDDEN=file\nDERIVED=${TAG}-${OVERRIDDEN}\n",
  "first.env": "A=1\nAGAIN=1\nSHADOWED=file\nREMOVED=1\nINLINE=file\n",
  "second.env":
    "B=${A:-none}\nC=${A}\nAGAIN=2\nD=${AGAIN}\nE=${SHADOWED}\nF=${INLINE}\nG=${TAG}\nFROM_DOTENV\n",
  "quoting.env": String.raw`# A comment
PLAIN=some text # a comment
HASH=a#b
LEADING_HASH=#fff
ONLY_COMMENT= # a comment
TAB=a${"\t"}#b
APOSTROPHE='it\'s'
INNER=a"b c"
export SINGLE='as $TAG is \n' # a comment
DOLLAR="p\$word $$TAG $TAG"
ESCAPES="a\tb\n\"c\" \\n \x \a"
SPACED = value
COLON: value
LINES="one
two"
EMPTY=
`,
  "windows.env": '\uFEFFA=1\r\nB="2"\r\n',
  "raw.env": "# A comment\nA=\"quoted $TAG\" # kept\n  B='b' \nSHADOWED\nNOT_SET_ANYWHERE\n",
  "included.yaml": "services:\n  coordinator: { image: coordinator }\n",
  "start.sh": "#!/bin/sh\n",
  "cluster.key": "a key of the cluster\n",
  data: { "dump.rdb": "old" },
  image: { Dockerfile: "FROM scratch\n" },
};

/** Every scalar by its path. Null and empty collections mean the same as an absent key. */
function leavesOf(value: unknown, path: readonly string[] = []): [string, string][] {
  if (value == null) return [];
  if (typeof value !== "object") return [[JSON.stringify(path), String(value)]];
  return Object.entries(value).flatMap(([key, part]) => leavesOf(part, [...path, key]));
}

/** The line of each key on a path, as far as the file has them. Independent of the reader's own positions. */
function linesOnPath(text: string, path: readonly string[]): number[] {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter });
  const find = (written: unknown, step: string): { key: unknown; value: unknown } | undefined => {
    const node = isAlias(written) ? written.resolve(document) : written;
    if (isSeq(node)) {
      const item = node.items[Number(step)] ?? node.items.find((item) => String(item) === step);
      return item === undefined ? undefined : { key: item, value: item };
    }
    if (!isMap(node)) return undefined;
    const merged = node.get("<<", true) as unknown;
    const parents = isSeq(merged) ? merged.items : [merged];
    const own = node.items.find(({ key }) => String(key) === step);
    return own ?? parents.map((parent) => find(parent, step)).find(Boolean);
  };
  const lines: number[] = [];
  let node: unknown = document.contents;
  for (const step of path) {
    const found = find(node, step);
    if (found === undefined || !isNode(found.key)) break;
    lines.push(lineCounter.linePos(found.key.range?.[0] ?? 0).line);
    node = found.value;
  }
  return lines;
}

function linesOf({ line, message }: Problem): number[] {
  const others = /\(also lines? ([\d, ]+)\)$/.exec(message)?.[1]?.split(", ") ?? [];
  return [line, ...others.map(Number)];
}

function read(files: readonly string[], nodes: readonly string[]): Compose | WorkloadError {
  try {
    const [first, ...overrides] = files.map((file) => ({ file, text: readFileSync(file, "utf8") }));
    return readCompose(first?.file ?? "", first?.text ?? "", { nodes, ignored: [], overrides });
  } catch (error) {
    if (error instanceof WorkloadError) return error;
    throw error;
  }
}

function checkMarks(t: Test, text: string, mark: string, reports: readonly Problem[]): void {
  const marked = text.split("\n").flatMap((line, at) => (line.endsWith(`# ${mark}`) ? at + 1 : []));
  const lines = reports.flatMap(linesOf).sort((a, b) => a - b);
  t.strictSame(lines, marked, `each ${mark} is reported once, with its line`, { reports });
  t.equal(new Set(reports.map(({ message }) => message)).size, reports.length, "no repetition");
}

function compare(
  t: Test,
  text: string,
  [program = "", ...args]: readonly string[],
  more: object = {},
): void {
  const folder = t.testdir({ "My.Project": { ...otherFiles, ...more, "compose.yaml": text } });
  const cwd = join(folder, "My.Project");
  chmodSync(join(cwd, "start.sh"), 0o755);
  chmodSync(join(cwd, "cluster.key"), 0o400);
  const header = (name: string): string[] =>
    new RegExp(`^# ${name}: (.*)`, "m").exec(text)?.[1]?.split(" ") ?? [];
  const { PATH, HOME } = process.env;
  const env = {
    PATH,
    HOME,
    ...Object.fromEntries(header("environment").map((one) => one.split("="))),
  };
  t.intercept(process, "env", { value: env });
  const nodes = [...text.matchAll(/^ {2}(db\d+):/gm)].map(([, name = ""]) => name);

  const files = ["compose.yaml", ...header("overrides")].map((file) => join(cwd, file));
  const ours = read(files, nodes);
  const notes = ours instanceof WorkloadError ? [] : ours.notes;
  checkMarks(t, text, "error", ours.problems);
  checkMarks(t, text, "warning", notes);
  // A rejected file never runs, so nothing else in it can differ.
  if (ours instanceof WorkloadError || ours.problems.length > 0) return;

  const profiles = header("profiles").flatMap((profile) => ["--profile", profile]);
  const config = [
    ...args,
    ...files.flatMap((file) => ["-f", file]),
    ...profiles,
    "config",
    "--format",
    "json",
  ];
  const { status, stdout, stderr } = spawnSync(program, config, { cwd, env, encoding: "utf8" });
  if (status !== 0) {
    // The only mistake that the reader tolerates, with a warning.
    t.match(stderr, /depends on undefined service/);
    t.match(notes, [{ message: /is not a service of this file/ }]);
    return;
  }
  // Compose prints a file that it could read again, with every dollar sign doubled.
  const project = JSON.parse(stdout.replaceAll("$$", "$"));
  const facts = factsOfCompose(project, nodes, { ...dotenv, ...env });
  const expected = new Map(leavesOf(facts));
  const actual = new Map(leavesOf(factsOfReader(ours, nodes, facts)));
  const differences = [...new Set([...expected.keys(), ...actual.keys()])]
    .filter((path) => expected.get(path) !== actual.get(path))
    .map((path) => {
      // The report that is nearest to the value counts: `networks` may have one, and so may a key in it.
      const reports = linesOnPath(text, JSON.parse(path))
        .map((line) => notes.filter((note) => linesOf(note).includes(line)).length)
        .findLast((count) => count > 0);
      return { path, compose: expected.get(path), reader: actual.get(path), reports };
    });
  const unreported = differences.filter(({ reports }) => reports !== 1);
  t.strictSame(
    unreported,
    [],
    `${differences.length} of ${expected.size} values differ, all reported`,
  );
}

t.test(
  "the reader agrees with docker compose config, or reports the difference",
  { skip: command === undefined && "neither docker-compose nor docker compose is on the PATH" },
  async (t) => {
    const names = readdirSync(samples);
    t.ok(names.length >= 30, `${names.length} samples`);
    for (const name of names) {
      const text = readFileSync(new URL(name, samples), "utf8");
      await t.test(name, async (t) => compare(t, text, command ?? []));
    }
    for (const [name, files] of Object.entries(mergedProjects))
      await t.test(name, async (t) => compare(t, files["compose.yaml"], command ?? [], files));
  },
);
