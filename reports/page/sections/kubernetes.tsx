import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { KubernetesView } from "../../kubernetes/kubernetes-view.ts";
import { formatMoment } from "../../wording/describe.ts";
import { Link, LogLink } from "../address/links.tsx";
import { numeric, Table } from "../shared/table.tsx";
import { frame } from "../timeline/model/viewport.ts";

type Props = KubernetesView & { readonly endNs: number };

export function KubernetesNotes({ overlaps, notes, endNs }: Props): VNode {
  return (
    <>
      {overlaps.map((overlap) => (
        <p key={overlap.sentence} class="observation">
          {overlap.sentence} This observation does not affect the verdict.{" "}
          <Link to={({ toRange }) => toRange(frame(overlap.from, overlap.to, endNs))}>
            Show on the timeline
          </Link>
        </p>
      ))}
      {notes.length > 0 && <p class="hint">{notes.join(" ")}</p>}
    </>
  );
}

/** The content of the lanes, for readers without a pointer and for copying. */
export function KubernetesTable({ lanes }: KubernetesView): VNode {
  const [isOpen, setOpen] = useState(false);
  const rows = (isOpen ? lanes : [])
    .flatMap(({ name, spans, marks }) => [
      ...marks.map(({ at, text }) => ({ at, name, text })),
      ...spans.map(({ from, text }) => ({ at: from, name, text })),
    ])
    .sort((a, b) => a.at - b.at);
  return (
    <details id="kubernetes" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>Services, pods and Kubernetes events as a table</summary>
      <Table head={[numeric("Time"), "Lane", "What happened"]}>
        {rows.map(({ at, name, text }, position) => (
          <tr key={position}>
            <td class="number">
              <LogLink at={at}>{formatMoment(at)}</LogLink>
            </td>
            <td>{name}</td>
            <td>{text}</td>
          </tr>
        ))}
      </Table>
    </details>
  );
}
