import type { VNode } from "preact";
import { claimColumns } from "../../../campaign/claims-in-words.ts";
import { prose } from "../../shared/prose.tsx";
import { Table } from "../../shared/table.tsx";

/** How many runs tested each claim, and when it last held. */
export function ClaimsFold(props: { tally: string; rows: readonly string[][] }): VNode {
  return (
    <details class="fold" id="claims">
      <summary>{props.tally}</summary>
      <Table head={claimColumns}>
        {props.rows.map((row, at) => (
          <tr key={at}>
            {row.map((cell, column) => (
              <td key={column}>{prose(cell)}</td>
            ))}
          </tr>
        ))}
      </Table>
    </details>
  );
}
