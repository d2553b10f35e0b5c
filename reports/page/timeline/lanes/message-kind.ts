import { type Messages, messageFates } from "../../../nodes/messages.ts";

/** The kind of a message, which determines its colour and shape. */
export type MessageKind = "vote" | "entries" | "heartbeat" | "snapshot" | "other";

export type MessageStyle = {
  readonly kind: MessageKind;
  readonly isReply: boolean;
  readonly fate: (typeof messageFates)[number];
};

/** Recognizes the message names of a Raft implementation in which replies end in `Reply`. */
export function styleOf({ dictionary, type, entries, fate }: Messages, row: number): MessageStyle {
  const name = dictionary[type[row] ?? 0] ?? "";
  const lower = name.toLowerCase();
  const isReply = lower.endsWith("reply") || lower.endsWith("response");
  return {
    kind: kindOf(lower, isReply ? 0 : (entries[row] ?? 0)),
    isReply,
    fate: messageFates[fate[row] ?? 0] ?? "unknown",
  };
}

function kindOf(name: string, entryCount: number): MessageKind {
  if (name.includes("vote") || name.includes("timeoutnow")) return "vote";
  if (name.includes("snapshot")) return "snapshot";
  if (!name.includes("append")) return "other";
  return entryCount > 0 ? "entries" : "heartbeat";
}

/** Tooltip lines with a message's content, sender and fate. */
export function messageLines(
  messages: Messages,
  row: number,
  moment: (ns: number) => string,
): string[] {
  const { dictionary, from, to, type, term, fields, sent, received } = messages;
  const word = (column: readonly number[]) => dictionary[column[row] ?? 0] ?? "";
  const termOf = term[row] ?? -1;
  const more = word(fields);
  const [sentAt, receivedAt] = [sent[row] ?? -1, received[row] ?? -1];
  const fate = {
    arrived: `arrived ${moment(receivedAt)}`,
    copy: `duplicate arrived ${moment(receivedAt)}`,
    lost: `lost: ${word(to)} has no record of it`,
    unknown: `delivery unknown: the recording of ${word(to)} does not cover that time`,
  }[styleOf(messages, row).fate];
  const flight =
    sentAt >= 0 && receivedAt >= 0 ? `, ${tookText(receivedAt - sentAt)} in transit` : "";
  return [
    `${word(from)} → ${word(to)} ${word(type)}${termOf < 0 ? "" : `, term ${termOf}`}`,
    ...(more === "" ? [] : [more]),
    sentAt < 0 ? "send time not recorded" : `sent ${moment(sentAt)}`,
    `${fate}${flight}`,
  ];
}

function tookText(ns: number): string {
  return ns < 1e9 ? `${(ns / 1e6).toFixed(2)} ms` : `${(ns / 1e9).toFixed(2)} s`;
}

/** At most `max` rows that were sent or arrived in a time range, with the informative rows last. */
export function visibleMessages(
  messages: Messages,
  { from, to }: { readonly from: number; readonly to: number },
  max: number,
): { readonly rows: readonly number[]; readonly inView: number } {
  const telling: number[] = [];
  const routine: number[] = [];
  const isShown = (ns: number) => from <= ns && ns <= to;
  for (let row = 0; row < messages.sent.length; row++) {
    if (!isShown(messages.sent[row] as number) && !isShown(messages.received[row] as number))
      continue;
    const { kind, fate } = styleOf(messages, row);
    const isRoutine = fate === "arrived" && (kind === "heartbeat" || kind === "entries");
    (isRoutine ? routine : telling).push(row);
  }
  const inView = telling.length + routine.length;
  // Show all routine messages or none, because a subset would be arbitrary.
  const rows = inView <= max ? [...routine, ...telling] : telling.slice(0, max);
  return { rows, inView };
}
