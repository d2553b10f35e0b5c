import type { Checker } from "porcupine-ts";

/** A sample of a checker with its own operations and its own class of anomaly. A poll returns all earlier messages. */
export const checker: Checker = {
  name: "topic",
  summary: "a poll skips no message",
  options: {},
  required: [],
  functions: ["send", "poll"],
  reads: ["poll"],
  advice: "Add a consumer",
  anomalyClasses: {
    "skipped-message": { title: "Skipped message", meaning: "A poll left out a message." },
  },
  check(ops) {
    const done = ops.filter(({ type }) => type === "ok");
    const poll = done.findLast(({ f }) => f === "poll");
    if (poll === undefined) return { verdict: "vacuous", summary: "no poll", anomalies: [] };
    const send = done.find(
      ({ f, value }) => f === "send" && !(poll.value as unknown[]).includes(value),
    );
    if (send === undefined) return { verdict: "valid", summary: "no gap", anomalies: [] };
    const reason = `the last poll lacks ${send.value}`;
    const rows = [{ at: send.time, cells: [{ text: `publishes ${send.value}` }] }];
    const story = { title: "The message", columns: ["producer"], rows };
    return {
      verdict: "invalid",
      summary: reason,
      anomalies: [{ kind: "lost-write", class: "skipped-message", related: [], reason, story }],
    };
  },
};
