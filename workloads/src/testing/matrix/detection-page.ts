import { readFileSync } from "node:fs";
import { type ModelName, models } from "../../models/models.ts";
import {
  type Behavior,
  behaviors,
  consistencyLevels,
  expectationsOf,
  transactional,
} from "./behaviors.ts";

export const detectionPage: URL = new URL(
  "../../../../cluster/docs/reference/detection.md",
  import.meta.url,
);

const plain = (Object.keys(models) as ModelName[]).filter((one) => !transactional.includes(one));
const words = {
  accepted: "accepted",
  detected: "**detected**",
  missed: "*missed*",
  undecided: "undecided",
  none: "–",
};
const code = (names: readonly string[] = []): string =>
  names.map((name) => `\`${name}\``).join(", ") || words.none;

/** The page with current tables. */
export function generateDetectionPage(): string {
  const all = Object.values(behaviors);
  const tables: Record<string, string> = {
    levels: table(
      consistencyLevels.map((level) => code([level])),
      all.flatMap(levelRows),
    ),
    isolation: table(["Detected from", "Accepted up to"], all.flatMap(isolationRows)),
  };
  return readFileSync(detectionPage, "utf8").replace(
    /(<!-- generated: (.*) -->)[\s\S]*?(<!-- end generated -->)/g,
    (_, start, name, end) => `${start}\n\n${tables[name]}\n\n${end}`,
  );
}

/** Behaviors with the same models and results share a row. */
function table(columns: readonly string[], rows: readonly string[][]): string {
  const head = ["The store", "Models", ...columns];
  const merged = [...Map.groupBy(rows, (row) => row.slice(1).join(" | "))].map(
    ([results, alike]) => [alike.map(([does]) => does).join(";<br>"), results],
  );
  return [head, head.map(() => "---"), ...merged].map((row) => `| ${row.join(" | ")} |`).join("\n");
}

function levelRows(behavior: Behavior): string[][] {
  const { does, declares = {}, keeps, missedBy } = behavior;
  const options = Object.entries(declares).map(([name, value]) => ` (\`${name}: ${value}\`)`);
  const groups = Map.groupBy(
    plain.filter((model) => behavior.models.includes(model)),
    (model) => `${missedBy?.includes(model)} ${typeof keeps === "object" && keeps[model]}`,
  );
  return [...groups.values()].map((group) => {
    const expected = new Map(group.flatMap((model) => [...expectationsOf(behavior, model)]));
    const others = plain.filter((model) => !group.includes(model));
    const byException = others.length === 0 ? "All" : `All except ${code(others)}`;
    return [
      does + options.join(""),
      others.length < group.length ? byException : code(group),
      ...consistencyLevels.map((level) => words[expected.get(level) ?? "none"]),
    ];
  });
}

function isolationRows({ does, models: own, isolation }: Behavior): string[][] {
  const names = transactional.filter((model) => own.includes(model));
  return names.length === 0
    ? []
    : [[does, code(names), code(isolation?.breaks), code(isolation?.keeps)]];
}
