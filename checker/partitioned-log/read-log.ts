import { transactionFunction } from "../contracts/refuse-foreign.ts";
import {
  failedOf,
  never,
  type Operations,
  outcomes,
  passingValueAt,
} from "../history/operations.ts";
import { Consumer } from "./consumer.ts";
import { type Call, earlier, type Guarantees, Log, type Message } from "./log.ts";
import { ascending, beginning, parseOffset } from "./offsets.ts";
import type { TimeAxis } from "./plots.ts";
import {
  completedSteps,
  groupOf,
  keyOf,
  messageOf,
  offsetOf,
  placeOf,
  refuseShape,
  type SendStep,
  stepsOf,
} from "./shapes.ts";

/** An operation that may depend on the state of its process's consumer. */
type Pending = { readonly call: Call; readonly table: Operations };

/** Arranges a history by partition. Throws `HistoryError` for a malformed operation. */
export function readLog(operations: Operations, guarantees: Guarantees, axis: TimeAxis): Log {
  const log = new Log(guarantees);
  // Sends come first, because a poll may receive a message whose send was called after it.
  const pending = [operations, failedOf(operations)].flatMap((table) => readSends(log, table));
  const consumers = new Map<number, Consumer>();
  for (const one of pending.sort((a, b) => a.call.call - b.call.call)) {
    const consumer = consumers.get(one.call.process) ?? new Consumer(log);
    consumers.set(one.call.process, consumer);
    follow(log, consumer, one, axis);
  }
  proveCommits(log);
  for (const partition of log.partitions.values()) {
    partition.entries.sort((a, b) => ascending(a.offset, b.offset));
    partition.finalRead = partition.scans.findLast(
      ({ assign, end }) => assign.call > log.quietAt && end !== null,
    );
  }
  return log;
}

function readSends(log: Log, table: Operations): Pending[] {
  const pending: Pending[] = [];
  for (let row = 0; row < table.count; row++) {
    const call = callAt(table, row);
    const input = passingValueAt(table.values, table.input, row);
    const mayHaveSteps = call.f === "send" || call.f === "poll";
    if (call.f === transactionFunction || (mayHaveSteps && Array.isArray(input))) {
      const steps = stepsOf(call, input);
      call.sent = steps.flatMap((step) => ("key" in step ? addSend(log, call, step) : []));
      if (steps.length > 1 && call.type !== "fail") log.transactions.push(call);
    } else if (call.f === "send") {
      const key = keyOf(call, table.keys[table.key[row] ?? -1]);
      const message = addSend(log, call, { key, value: messageOf(call, input) });
      const output = passingValueAt(table.values, table.output, row);
      // A completion without a result may repeat the argument.
      if (output !== input || parseOffset(output) !== null) report(message, call, output);
      continue;
    }
    pending.push({ call, table });
  }
  return pending;
}

function callAt(table: Operations, row: number): Call {
  const outcome = table.outcome[row];
  const type = outcome === outcomes.ok ? "ok" : outcome === outcomes.refused ? "fail" : "info";
  return {
    index: table.index[row] ?? 0,
    process: table.process[row] ?? 0,
    f: table.functions[table.f[row] ?? 0] ?? "",
    type,
    call: table.call[row] ?? 0,
    return: type === "info" ? never : (table.return[row] ?? never),
    row,
    sent: null,
  };
}

function addSend(log: Log, call: Call, { key, value }: Omit<SendStep, "offset">): Message {
  const message = log.partition(key).message(value);
  if (message.send !== null) {
    const expected = `a message that is unique in its partition (op ${message.send.index} also sends it)`;
    refuseShape(call, expected, value);
  }
  message.send = call;
  if (call.type === "ok") log.quietAt = Math.max(log.quietAt, call.return);
  return message;
}

/** Kafka reports an unknown offset as -1. */
function report(message: Message, call: Call, offset: unknown): void {
  if ((offset ?? beginning) === beginning) return;
  message.reported = placeOf(call, offset);
  if (call.type === "ok") message.partition.place(message.reported, message.value, call, message);
}

function follow(log: Log, consumer: Consumer, { call, table }: Pending, axis: TimeAxis): void {
  const { f, row, index } = call;
  const isOk = call.type === "ok";
  const input = passingValueAt(table.values, table.input, row);
  const output = isOk ? passingValueAt(table.values, table.output, row) : table.partial?.get(index);
  if (call.sent !== null || f === "poll") {
    const steps =
      call.sent === null
        ? [{ polled: isOk ? (output ?? null) : {} }]
        : completedSteps(call, input, output);
    for (const step of steps) {
      if ("key" in step) report(log.partition(step.key).message(step.value), call, step.offset);
      else {
        consumer.poll(call, step.polled);
        consumer.sample(call, axis.stepOf(axis.calledAt(call)));
      }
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
function proveCommits({ partitions, guarantees }: Log): void {
  for (const partition of partitions.values()) {
    for (const message of partition.messages.values()) {
      const { send, reported } = message;
      if (send?.type === "ok") message.proof = send;
      if (send?.type !== "info" || (send.sent !== null && !guarantees.isReadCommitted)) continue;
      message.proof = (send.sent ?? [message]).map(({ poll }) => poll).reduce(earlier);
      if (message.proof !== null && reported !== null)
        partition.place(reported, message.value, send);
    }
  }
}
