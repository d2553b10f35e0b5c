import type { Json, Network, NodeName } from "../../../../interfaces/node-env.ts";

/** A message between nodes as one of its two ends saw it, without the time. */
export type MessageRecord = {
  readonly kind: "send" | "recv";
  readonly peer: NodeName;
  /** Assigned by the sender as `START.NUMBER`. It is the same at both ends, and unique per sender. */
  readonly id: string;
  /** For a sent frame, the result of `summaryOf`. For a received frame, its `type` and `term`. */
  readonly frame: Summary;
};

export type Summary = { readonly [field: string]: number | boolean | string };

const textMax = 32;

/**
 * Wraps a network so that frames are recorded at both ends.
 *
 * Each frame travels as `[id, frame]`, so loss, duplication and reordering can be identified even among frames with the same
 * content. A send is recorded before it happens, and an arrival before the node sees it.
 */
export function recordMessages(
  network: Network,
  inc: number,
  record: (message: MessageRecord) => void,
): Network {
  let sent = 0;
  return {
    send(to, frame) {
      sent += 1;
      const id = `${inc}.${sent}`;
      record({ kind: "send", peer: to, id, frame: summaryOf(frame) });
      network.send(to, [id, frame]);
    },
    onFrame(handler) {
      network.onFrame((from, envelope) => {
        const [id, frame] = Array.isArray(envelope) ? (envelope as readonly Json[]) : [];
        // The frame is not from a node of this run.
        if (typeof id !== "string" || frame === undefined) return;
        record({ kind: "recv", peer: from, id, frame: nameOf(frame) });
        handler(from, frame);
      });
    },
  };
}

/** The frame that the node sent. A simulated run must not depend on whether its messages are recorded. */
export function withoutId(sent: Json): Json {
  return Array.isArray(sent) ? (sent[1] ?? null) : sent;
}

/** Returns the fields of a frame and its nested objects that fit on a line. Lists are reduced to their lengths. */
export function summaryOf(frame: Json): Summary {
  const summary: Record<string, number | boolean | string> = {};
  addFields(summary, frame, true);
  return summary;
}

/** The fields that `messageLine` writes. A frame's fields of the same name would replace them. */
const lineFields: ReadonlySet<string> = new Set(["mono", "kind", "peer", "id"]);

function addFields(
  summary: Record<string, number | boolean | string>,
  frame: Json,
  isTop: boolean,
): void {
  if (typeof frame !== "object" || frame === null) return;
  const fields = frame as Readonly<Record<string, Json | undefined>>;
  // Avoid `Object.entries`, because this runs for every message.
  for (const field in fields) {
    const value = fields[field];
    const name = lineFields.has(field) ? `frame.${field}` : field;
    if (typeof value === "number" || typeof value === "boolean") summary[name] = value;
    else if (typeof value === "string")
      summary[name] = value.length <= textMax ? value : value.length;
    else if (Array.isArray(value)) summary[name] = value.length;
    else if (isTop && value !== undefined) addFields(summary, value, false);
  }
}

/** Returns only the fields that identify the kind of frame. The sender's record has the others. */
function nameOf(frame: Json): Summary {
  const { type, term } = (frame ?? {}) as { readonly type?: Json; readonly term?: Json };
  return {
    ...(typeof type === "string" && { type }),
    ...(typeof term === "number" && { term }),
  };
}

/** Formats a record as a line without a newline. `mono` is in nanoseconds since the start of the run. */
export function messageLine(mono: number, { kind, peer, id, frame }: MessageRecord): string {
  const fields = JSON.stringify(frame).slice(1);
  const stamp = `"mono":${mono},"kind":"${kind}","peer":${JSON.stringify(peer)},"id":"${id}"`;
  return `{${stamp}${fields === "}" ? "" : ","}${fields}`;
}
