import { firstPlace } from "../../../first-place.ts";
import type { Groups } from "../../../operations/load-structure.ts";
import type { OperationTable } from "../../../operations/operation-table.ts";
import { clientName } from "../../../wording/notation.ts";
import { firstEndingAt } from "../lanes/lane-summary.ts";
import type { Viewport } from "../model/viewport.ts";

type Lanes = Pick<
  OperationTable,
  "laneCount" | "call" | "took" | "outcome" | "process" | "laneRows"
>;

/**
 * The client that uses a lane in a time range, or `client 7 …` if others follow it. A group's name replaces `client`.
 * If the lane is idle in that range, it names the next client, or failing that the last. Empty until the operations are loaded.
 * Shorter forms follow the full name.
 */
export function laneNames(
  table: Lanes,
  lane: number,
  { from, to }: Viewport,
  groups: Groups = {},
): string[] {
  const rows = lane < table.laneCount ? table.laneRows(lane) : [];
  if (rows.length === 0) return [""];
  const first = Math.min(firstEndingAt(table, rows as Int32Array, from), rows.length - 1);
  const last = Math.max(first, lastCalledBy(table, rows, to));
  const client = table.process[rows[first] as number] as number;
  const isSame = client === table.process[rows[last] as number];
  const name = `${groups[client] ?? "client"} ${clientName(client)}`;
  return [isSame ? name : `${name} …`, name, groups[client] ? name : clientName(client)];
}

/** Position in `rows` of the last operation called at `ns` or before; -1 if there is none. */
function lastCalledBy({ call }: Lanes, rows: ArrayLike<number>, ns: number): number {
  return firstPlace(rows.length, (place) => (call[rows[place] as number] as number) > ns) - 1;
}
