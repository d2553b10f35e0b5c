import type { VNode } from "preact";
import type { CheckerResult } from "../../result.ts";
import { formatCount, formatTook, formatValue } from "../../wording/describe.ts";

/** A check's stats. Simple values are shown as text, and structured values as collapsible JSON. */
export function Figures({ stats }: { stats: CheckerResult["stats"] | undefined }): VNode {
  // The records that led to a violation are shown with the violation instead.
  const entries = Object.entries(stats ?? {}).filter(([name]) => name !== "context");
  const plain = entries.filter(([, value]) => isPlain(value));
  const others = entries.filter(([, value]) => !isPlain(value));
  const described = plain.map(([name, value]) => `${inWords(name)}: ${formatFigure(name, value)}`);
  return (
    <>
      {entries.length === 0 ? "–" : described.join(" · ")}
      {others.length > 0 && (
        <details>
          <summary>{others.map(([name]) => inWords(name)).join(", ")}</summary>
          <pre>{JSON.stringify(Object.fromEntries(others), null, 1)}</pre>
        </details>
      )}
    </>
  );
}

function isPlain(value: unknown): boolean {
  return typeof value !== "object" || value === null;
}

/** `ok at least` for `okAtLeast`, and `within` for `withinMs`. The unit is shown with the value. */
function inWords(name: string): string {
  return name.replace(/Ms$/, "").replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

function formatFigure(name: string, value: unknown): string {
  if (value === null) return "none";
  if (typeof value !== "number") return formatValue(value);
  return name.endsWith("Ms") ? formatTook(value * 1e6) : formatCount(value);
}
