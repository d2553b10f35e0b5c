import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { KubernetesView } from "../../kubernetes/kubernetes-view.ts";
import { formatMoment } from "../../wording/describe.ts";
import { numeric, Table } from "../shared/table.tsx";
import type { Viewport } from "../timeline/model/viewport.ts";

type Props = KubernetesView & { readonly onShow: (period: Viewport) => void };

export function KubernetesNotes({ overlaps, notes, onShow }: Props): VNode {
  return (
    <>
      {overlaps.map((overlap) => (
        <p key={overlap.sentence} class="observation">
          {overlap.sentence} This observation does not affect the verdict.{" "}
          <button type="button" class="link" onClick={() => onShow(overlap)}>
            Show on the timeline
          </button>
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
            <td class="number">{formatMoment(at)}</td>
            <td>{name}</td>
            <td>{text}</td>
          </tr>
        ))}
      </Table>
    </details>
  );
}
