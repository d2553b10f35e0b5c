import type { VNode } from "preact";
import type { TrialDiff } from "../../explanation/by-checker/trial-diff.ts";
import { Table } from "../shared/table.tsx";

/** The wrong values come first, because the calls can fill a screen. `manual` is the URL of the package's folder. */
export function TrialEvidence(props: {
  readonly diff: TrialDiff;
  readonly manual: string | undefined;
}): VNode {
  const { calls, schedule, rows, head, caption, pattern } = props.diff;
  return (
    <>
      {rows[0] && (
        <Table class="records differences" head={head}>
          {rows.map(([field, observed, expected, read], at) => (
            <tr key={at}>
              <td>{field}</td>
              <td>
                <mark>{observed}</mark>
              </td>
              <td>{expected}</td>
              <td>
                <code>{read}</code>
              </td>
            </tr>
          ))}
        </Table>
      )}
      {caption && <p class="hint">{caption}</p>}
      {pattern && (
        <p class="rule">
          <b>{pattern.title}.</b>
          {pattern.remedy}. The usual remedies are in{" "}
          {props.manual ? (
            <a href={`${props.manual}/${pattern.page}`}>{pattern.page}</a>
          ) : (
            pattern.page
          )}
          .
        </p>
      )}
      {calls[0] && <Calls calls={calls} />}
      {schedule && (
        <p>
          In a schedule: <code>{schedule}</code>
        </p>
      )}
    </>
  );
}

function Calls({ calls }: Pick<TrialDiff, "calls">): VNode {
  const columns = [...new Set(calls.map(({ who }) => who))];
  return (
    <Table class="records calls" caption="The calls that matter, in their order" head={columns}>
      {calls.map(({ who, text, remark, code }, at) => (
        <tr key={at}>
          {columns.map((column) => (
            <td key={column}>
              {column === who && (
                <>
                  <code>{text}</code> {remark && <mark>{remark}</mark>}
                  {code[0] && <pre>{code.join("\n")}</pre>}
                </>
              )}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
}
