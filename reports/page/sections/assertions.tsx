import type { VNode } from "preact";
import type { CheckerResult } from "../../result.ts";

const tones = { failed: "invalid", untested: "vacuous", passed: "valid" } as const;

/** The assertions inside the system. A long list is collapsed, and the check's summary has the counts. */
export function Assertions({ checks }: { checks: readonly CheckerResult[] }): VNode | null {
  const check = checks.find(({ assertions = [] }) => assertions.length > 0);
  if (check?.assertions === undefined) return null;
  return (
    <section id="assertions" aria-labelledby="assertions-title">
      <h2 id="assertions-title">Assertions</h2>
      <details open={check.assertions.length <= 20}>
        <summary>{check.summary}</summary>
        <div class="scroll">
          <table>
            <thead>
              <tr>
                {["Status", "Assertion", "Kind", "Location"].map((title) => (
                  <th key={title}>{title}</th>
                ))}
              </tr>
            </thead>
            <tbody>
              {check.assertions.map(({ status, message, kind, location }) => (
                <tr key={`${kind} ${message}`}>
                  <td>
                    <span class={`chip ${tones[status]}`}>{status}</span>
                  </td>
                  <td>{message}</td>
                  <td>{kind}</td>
                  <td>
                    <code>{location}</code>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      </details>
    </section>
  );
}
