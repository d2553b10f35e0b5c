import { type ComponentChildren, type Context, createContext, type VNode } from "preact";
import { useContext } from "preact/hooks";
import type { FaultBand } from "../../nodes/fault-bands.ts";
import { formatMoment } from "../../wording/describe.ts";
import type { Timeline } from "../timeline/model/timeline-model.ts";
import { logAt, openedAt, revealed, zoomedToFault } from "../timeline/model/timeline-moves.ts";
import type { TimelineState } from "../timeline/model/timeline-state.ts";
import type { Viewport } from "../timeline/model/viewport.ts";
import { navigate } from "./address.ts";
import { hashOfState } from "./hash.ts";

/** The ways to another part of the page. Each keeps the rest of the view, and Back returns from it. */
export type Links = {
  readonly toSection: (section: string) => void;
  readonly toAnomaly: (position: number) => void;
  readonly toOperation: (index: number) => void;
  readonly toRange: (viewport: Viewport) => void;
  readonly toFault: (band: FaultBand) => void;
  /** Null for a plain history, which has no logs. Without a node, it shows all logs. */
  readonly toLog: ((at: number, node: string | null) => void) | null;
};

export function linksOf(timeline: Timeline): Links {
  const { state, data } = timeline;
  const go = (section: string, change: Partial<TimelineState> = {}) =>
    navigate(hashOfState({ ...state.get(), ...change, section }, data.view));
  const toLog = (at: number, node: string | null) => go("logs", logAt(timeline, at, node));
  return {
    toSection: go,
    toAnomaly: (position) => go("anomaly", openedAt(timeline, position)),
    toOperation: (selected) => go("timeline", { selected, ...revealed(timeline, selected) }),
    toRange: (viewport) => go("timeline", { viewport }),
    toFault: (band) => go("timeline", zoomedToFault(timeline, band)),
    toLog: data.view.history === undefined ? toLog : null,
  };
}

export const PageLinks: Context<Links | null> = createContext<Links | null>(null);

/** A button that looks like a link. An `href` would be out of date, because the view changes with every pan. */
export function Link(props: {
  readonly title?: string;
  readonly to: (links: Links) => void;
  readonly children: ComponentChildren;
}): VNode {
  const links = useContext(PageLinks);
  const { title = "Show on the timeline", to, children } = props;
  return (
    <button type="button" class="link" title={title} onClick={() => links && to(links)}>
      {children}
    </button>
  );
}

export function OperationLink(props: { index: number; children: ComponentChildren }): VNode {
  return <Link to={({ toOperation }) => toOperation(props.index)}>{props.children}</Link>;
}

/** A link to the log of a node at a moment, or to all logs. Its children stay as plain text in a page without logs. */
export function LogLink(props: {
  readonly at: number;
  readonly node?: string | null;
  readonly label?: string;
  readonly children?: ComponentChildren;
}): VNode {
  const toLog = useContext(PageLinks)?.toLog;
  const { at, node = null, label = node === null ? "logs" : `log of ${node}`, children } = props;
  if (!toLog) return <>{children}</>;
  const title = `Show the ${node === null ? "logs" : `log of ${node}`} at ${formatMoment(at, 3)}`;
  return (
    <Link title={title} to={() => toLog(at, node)}>
      {children ?? label}
    </Link>
  );
}
