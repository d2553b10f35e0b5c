import type { VNode } from "preact";
import type { Focus } from "../../explanation/anomaly-view.ts";
import { aboutLoggedError, type LoggedError } from "../../explanation/nodes/logged-error.ts";

export function logId(node: string): string {
  return `log-${node}`;
}

/** The line that failed the `logs` check and the lines after it, with a way to the node's whole log. */
export function LogExcerpt({ logged }: { readonly logged: LoggedError }): VNode {
  const [first, ...rest] = logged.lines;
  // The URL's hash holds the state of the timeline, so this cannot be a link.
  const show = () => {
    const log = document.getElementById(logId(logged.node));
    log?.setAttribute("open", "");
    const line = log?.querySelector(`mark[data-line="${logged.line}"]`);
    (line ?? log)?.scrollIntoView({ block: "center" });
    log?.querySelector("summary")?.focus({ preventScroll: true });
  };
  return (
    <>
      <p class="hint">
        {aboutLoggedError(logged)}{" "}
        <button type="button" onClick={show}>
          Show in the log of {logged.node}
        </button>
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keys */}
      <pre class="last-lines" tabIndex={0}>
        <mark>{first}</mark>
        {["", ...rest].join("\n")}
      </pre>
    </>
  );
}

/** Marks the lines that failed the check. It searches for their text, because the page may hold only the end of a log. */
export function withMarks(
  log: string,
  node: string,
  focuses: readonly Focus[],
): (string | VNode)[] {
  const errors = focuses.flatMap(({ logged }) => (logged?.node === node ? [logged] : []));
  const pieces: (string | VNode)[] = [];
  let done = 0;
  for (const { line, lines } of errors.toSorted((a, b) => a.line - b.line)) {
    const text = (lines[0] ?? "").replace(/…$/, "");
    const from = log.indexOf(text, done);
    if (from < 0) continue;
    pieces.push(log.slice(done, from), <mark data-line={line}>{text}</mark>);
    done = from + text.length;
  }
  return [...pieces, log.slice(done)];
}
