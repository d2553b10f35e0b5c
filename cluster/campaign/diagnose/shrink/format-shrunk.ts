import { Document, isCollection, visit } from "yaml";
import { printable } from "../../../../reports/wording/describe.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { without } from "./failing-run.ts";

// Formats the workload file that `shrink` writes.

/** The keys in reading order. Other keys come before `nemesis`. */
const firstKeys = ["name", "system", "nodes", "options", "duration", "clients", "rate"];
const defaults: Mapping = { route: "pinned", choose: "uniform", heal: true, settle: "5s" };

/** The workload without its summary, which describes the original, and without defaults. */
export function trimmed(workload: Mapping): Mapping {
  const trim = (mapping: Mapping): Mapping =>
    Object.fromEntries(
      Object.entries(mapping).filter(
        ([key, value]) => value !== defaults[key] && JSON.stringify(value) !== "{}",
      ),
    );
  const { name, keys, after, nemesis, check } = workload;
  return trim({
    ...Object.fromEntries(firstKeys.map((key) => [key, undefined])),
    ...without(workload, "summary", "nemesis", "check"),
    name: `${String(name).replace(/-shrunk$/, "")}-shrunk`,
    keys: trim(mappingIn(keys)),
    after: trim(mappingIn(after)),
    nemesis,
    check,
  });
}

/** One line for each operation, fault and check. */
export function formatShrunk(workload: Mapping, comments: readonly string[]): string {
  const document = new Document(workload, { aliasDuplicateObjects: false });
  visit(document, { Seq: (_, { items }) => void items.forEach(inOneLine) });
  for (const key of ["keys", "after"]) inOneLine(document.get(key));
  document.commentBefore = comments.map((line) => ` ${printable(line)}`).join("\n");
  return document.toString({ lineWidth: 0 });
}

export function scheduleLines({ nemesis }: Mapping): string[] {
  const { faults, script } = mappingIn(nemesis);
  return listIn(faults ?? script).map((entry) =>
    new Document(entry, { flow: true }).toString({ lineWidth: 0 }).trim(),
  );
}

function inOneLine(node: unknown): void {
  if (isCollection(node)) node.flow = true;
}
