import { transactionFunction } from "../contracts/refuse-foreign.ts";
import { forms, jsonAt, type Operations, passingValueAt } from "../history/operations.ts";
import { type Call, Calls, earlier } from "./calls.ts";
import { Consumer } from "./consumer.ts";
import { type Guarantees, Log } from "./log.ts";
import { Message, SortedEntries } from "./messages.ts";
import { beginning, parseOffset } from "./offsets.ts";
import type { TimeAxis } from "./plots.ts";
import { checkMessage } from "./polled.ts";
import {
  completedSteps,
  groupOf,
  keyOf,
  offsetOf,
  placeOf,
  refuseShape,
  stepsOf,
} from "./shapes.ts";

const encoder = new TextEncoder();
const scratch = new Uint8Array(16_384);
const nothingPolled = encoder.encode("{}");
const openList = 91;

/** The result lasts only until the next call, because a new buffer for each step would cost more than its check. */
function jsonOf(value: unknown): Uint8Array {
  const text = JSON.stringify(value);
  const { read, written } = encoder.encodeInto(text, scratch);
  return read === text.length ? scratch.subarray(0, written) : encoder.encode(text);
}

/**
 * Arranges a history by partition, for the `partitioned-log` checker. Also sets each message's `proof`, which is the first
 * operation to show that it is committed. Throws `HistoryError` for a malformed operation.
 */
export function readLog(operations: Operations, guarantees: Guarantees, axis: TimeAxis): Log {
  const log = new Log(new Calls(operations), guarantees);
  const rowsByKey = new Int32Array(operations.keys.length);
  for (const key of operations.key) if (key !== -1) rowsByKey[key] = (rowsByKey[key] ?? 0) + 1;
  // Sends come first, because a poll may receive a message whose send was called after it.
  for (let id = 0; id < log.calls.count; id++) readSends(log, log.calls.at(id) as Call, rowsByKey);
  const consumers = new Map<number, Consumer>();
  for (const one of log.calls.kept.toSorted((a, b) => a.call - b.call)) {
    const consumer = consumers.getOrInsertComputed(one.process, () => new Consumer(log));
    follow(log, consumer, one, axis);
  }
  proveCommits(log);
  for (const partition of log.partitions.values()) {
    partition.entries = SortedEntries.of(partition);
    partition.finalRead = log.finalReads(partition).at(-1);
  }
  return log;
}

function readSends(log: Log, call: Call, rowsByKey: Int32Array): void {
  const { f, table, row } = call;
  const hasInput = f === "send" || (f === "poll" && table.input.form[row] !== forms.none);
  const json = hasInput ? jsonAt(table.values, table.input, row) : null;
  if (f === "send" && json !== null && json[0] !== openList) {
    const key = keyOf(call, table.keys[table.key[row] ?? -1]);
    checkMessage(call, json, 0, json.length);
    const message = addSend(log, call, key, json);
    if (message.id === 0) log.partition(key).reserve(rowsByKey[table.key[row] ?? 0] ?? 0);
    const output = passingValueAt(table.values, table.output, row);
    // A completion without a result may repeat the argument.
    if (parseOffset(output) !== null || output !== message.value)
      report(log, message, call, output);
    return;
  }
  log.calls.keep(call);
  if (f !== transactionFunction && json?.[0] !== openList) return;
  const group = f === transactionFunction ? table.keys[table.key[row] ?? -1] : undefined;
  if (group !== undefined) refuseShape(call, "no key, because the steps name theirs", group);
  const steps = stepsOf(call, passingValueAt(table.values, table.input, row));
  call.sent = steps.flatMap((step) =>
    "key" in step ? addSend(log, call, step.key, jsonOf(step.value)) : [],
  );
  if (steps.length > 1 && call.type !== "fail") log.transactions.push(call);
}

function addSend(log: Log, call: Call, key: string, json: Uint8Array): Message {
  const partition = log.partition(key);
  const { texts, send, reported, proof } = partition.ofMessage;
  const message = new Message(partition, texts.internBytes(json, 0, json.length));
  if (message.send !== null) {
    const expected = `a message that is unique in its partition (op ${message.send.index} also sends it)`;
    refuseShape(call, expected, message.value);
  }
  send.push(call.id);
  reported.push(null);
  proof.push(call.type === "ok" ? call.id : -1);
  if (call.type === "ok") log.quietAt = Math.max(log.quietAt, call.return);
  return message;
}

/** Kafka reports an unknown offset as -1. */
function report(log: Log, { key, id }: Message, call: Call, output: unknown): void {
  if ((output ?? beginning) === beginning) return;
  const offset = placeOf(call, output);
  const partition = log.partition(key);
  partition.ofMessage.reported[id] = offset;
  if (call.type === "ok") partition.place(offset, id, call);
}

function follow(log: Log, consumer: Consumer, call: Call, axis: TimeAxis): void {
  const { f, table, row, index } = call;
  const sent = log.sentBy(call) ?? null;
  const isOk = call.type === "ok";
  const poll = (json: Uint8Array | undefined): void => {
    consumer.poll(call, json);
    consumer.sample(call, axis.stepOf(axis.calledAt(call)));
  };
  if (sent === null && f === "poll") {
    poll(isOk ? jsonAt(table.values, table.output, row) : nothingPolled);
    if (!isOk) consumer.reset();
    return;
  }
  const input = passingValueAt(table.values, table.input, row);
  const output = isOk ? passingValueAt(table.values, table.output, row) : table.partial?.get(index);
  if (sent !== null) {
    let sends = 0;
    for (const step of completedSteps(call, input, output)) {
      if ("key" in step) report(log, sent[sends++] as Message, call, step.offset);
      else poll(step.polled === undefined ? undefined : jsonOf(step.polled));
    }
    if (!isOk) consumer.reset();
  } else if (f === "assign" || f === "subscribe" || f === "commit") consumer[f](call, input);
  else if (f === "crash") consumer.reset();
  else if (f === "offsets" || f === "committed") {
    const partition = log.partition(keyOf(call, table.keys[table.key[row] ?? -1]));
    log.asksForBounds ||= f === "offsets";
    if (!isOk) return;
    if (f === "offsets") consumer.offsets(call, partition, output);
    else {
      const offset = offsetOf(call, output ?? beginning);
      const group = partition.group(groupOf(call, input));
      group.listings.push({ offset, by: call, group });
    }
  }
}

/** A poll proves that a send with an unknown outcome took effect. At read committed, it proves that of a whole transaction. */
function proveCommits(log: Log): void {
  const { partitions, guarantees } = log;
  for (const partition of partitions.values()) {
    partition.eachMessage((message) => {
      if (partition.ofMessage.proof.get(message.id) !== -1) return;
      const { id, send, reported } = message;
      if (send?.type !== "info" || (send.sent !== null && !guarantees.isReadCommitted)) return;
      const proof = (log.sentBy(send) ?? [message]).map(({ poll }) => poll).reduce(earlier);
      if (proof === null) return;
      partition.ofMessage.proof.set(id, proof.id);
      if (reported !== null) partition.place(reported, id, send);
    });
  }
}
