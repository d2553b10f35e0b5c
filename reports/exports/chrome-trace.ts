import { nodeTitle } from "../nodes/group-nodes.ts";
import type { LaidOperation } from "../operations/operation.ts";
import type { OperationTable } from "../operations/operation-table.ts";
import type { ViewModel } from "../view-model.ts";
import { describeCall, describeResult } from "../wording/describe.ts";

// Trace Event Format, which ui.perfetto.dev and chrome://tracing open. Times are microseconds.

// Each group of tracks is a "process" with this id. An event's `ph` is its type: M names a track, X is a span, b and e begin and
// end an asynchronous span, i is an instant, and C is a counter.
const clients = 1;
const nodes = 2;
const faults = 3;

/**
 * A track's id. Perfetto treats thread ids as machine-wide and 0 as the idle thread, so equal ids in two groups would merge
 * into one track.
 */
function trackOf(group: number, place: number): number {
  return group * 1_000_000 + place + 1;
}

type Event = { readonly [field: string]: unknown };

/**
 * Streams the run as trace JSON. Each client lane gets a track with its operations, each node a track with its roles and
 * faults, and each fault kind a track. Commit indexes are counters.
 */
export function* chromeTrace(view: ViewModel, table: OperationTable): Generator<string> {
  const { run, verdict, sentence, seed } = view.result;
  yield `{"displayTimeUnit":"ms","otherData":${JSON.stringify({ run, verdict, sentence, seed })},"traceEvents":[`;
  let isFirst = true;
  for (const event of events(view, table)) {
    yield `${isFirst ? "\n" : ",\n"}${JSON.stringify(event)}`;
    isFirst = false;
  }
  yield "\n]}\n";
}

function* events(view: ViewModel, table: OperationTable): Generator<Event> {
  yield* names(view);
  yield* faultEvents(view);
  yield* nodeEvents(view);
  for (const { name, from, to } of view.phases) {
    const track = { pid: clients, tid: trackOf(clients, 0) };
    yield* span({ name: `phase ${name}`, cat: "phase", id: `phase ${name}`, ...track }, from, to);
  }
  for (const { title, operation, sentence, at: time, from } of view.focuses) {
    const culprit = operation === null ? undefined : table.find(operation);
    const at = culprit?.call ?? time ?? from;
    const args = { sentence, operation };
    yield {
      ph: "i",
      s: "g",
      name: title,
      cat: "anomaly",
      pid: clients,
      tid: trackOf(clients, 0),
      ts: at / 1e3,
      args,
    };
  }
  for (let row = 0; row < table.size; row++) yield operationEvent(table.at(row), view);
}

function* names(view: ViewModel): Generator<Event> {
  const processes = { [clients]: "clients", [nodes]: "nodes", [faults]: "faults" };
  for (const [pid, name] of Object.entries(processes)) {
    yield { ph: "M", name: "process_name", pid: Number(pid), args: { name } };
  }
  for (let lane = 0; lane < view.laneCount; lane++) {
    const tid = trackOf(clients, lane);
    yield { ph: "M", name: "thread_name", pid: clients, tid, args: { name: `lane ${lane}` } };
  }
  for (const [place, lane] of view.nodes.entries()) {
    const tid = trackOf(nodes, place);
    yield { ph: "M", name: "thread_name", pid: nodes, tid, args: { name: nodeTitle(lane) } };
  }
  for (const [place, { name }] of view.electorates.entries()) {
    const tid = trackOf(nodes, view.nodes.length + place);
    yield { ph: "M", name: "thread_name", pid: nodes, tid, args: { name: `leader of ${name}` } };
  }
}

/** Faults are asynchronous events, because they can overlap and the spans of one thread cannot. */
function* faultEvents({ bands, result }: ViewModel): Generator<Event> {
  const byId = new Map(result.faults.map((fault) => [fault.id, fault]));
  for (const { id, kind, label, from, to } of bands) {
    const { targets, evidence, effective } = byId.get(id) ?? {};
    const args = { id, targets, evidence, effective };
    yield* span(
      { name: label, cat: kind, id, pid: faults, tid: trackOf(faults, 0), args },
      from,
      to,
    );
  }
}

function* nodeEvents({ nodes: lanes, electorates }: ViewModel): Generator<Event> {
  const leaders = electorates.map(({ roles }) => ({ node: "", roles, states: [], commits: [] }));
  for (const [place, { node, roles, states, commits }] of [...lanes, ...leaders].entries()) {
    const tid = trackOf(nodes, place);
    for (const { from, to, role, term, label = role } of roles) {
      const name = term === null ? label : `${label}, term ${term}`;
      const at = { ts: from / 1e3, dur: (to - from) / 1e3 };
      yield { ph: "X", name, cat: "role", pid: nodes, tid, ...at, args: { role, term } };
    }
    for (const { from, to, state, fault } of states) {
      const id = `${node} ${fault} ${state}`;
      yield* span(
        { name: `${node} ${state}`, cat: "state", id, pid: nodes, tid, args: { fault } },
        from,
        to,
      );
    }
    for (const { at, commitIndex } of commits) {
      const name = `commitIndex ${node}`;
      yield { ph: "C", name, pid: nodes, tid, ts: at / 1e3, args: { commitIndex } };
    }
  }
}

function* span(common: Event, from: number, to: number): Generator<Event> {
  yield { ...common, ph: "b", ts: from / 1e3 };
  yield { ...common, ph: "e", ts: to / 1e3 };
}

function operationEvent(operation: LaidOperation, { endNs, groups }: ViewModel): Event {
  const { index, process, lane, node, outcome, error, call, return: returned } = operation;
  return {
    ph: "X",
    name: `${describeCall(operation)} → ${describeResult(operation)}`,
    cat: `${operation.f},${outcome}`,
    pid: clients,
    tid: trackOf(clients, lane),
    ts: call / 1e3,
    dur: ((returned ?? endNs) - call) / 1e3,
    args: {
      index,
      process,
      group: groups[process],
      node,
      outcome,
      error,
      input: operation.input,
      output: operation.output,
    },
  };
}
