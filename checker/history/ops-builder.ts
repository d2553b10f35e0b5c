import type { Op, OpType } from "./history.ts";
import { SinkNames } from "./names.ts";
import type { OperationSink, SinkEvent } from "./operation-sink.ts";
import { forms, never, outcomes } from "./operations.ts";
import { type Values, ValueTable } from "./values.ts";

/** Collects a reader's events as ops, for callers that want one object per line. */
export class OpsBuilder extends SinkNames implements OperationSink {
  readonly values: ValueTable = new ValueTable();
  count: number = 0;
  readonly #events: (SinkEvent & { readonly type: OpType })[] = [];

  onCall(event: SinkEvent): number {
    this.count++;
    return this.#events.push({ ...event, type: "invoke", error: 0 }) - 1;
  }

  onReturn(operation: number, event: SinkEvent): void {
    const { outcome, position } = event;
    const isUnknown = outcome === outcomes.maybe || outcome === outcomes.open;
    const type = outcome === outcomes.ok ? "ok" : isUnknown ? "info" : "fail";
    // An open operation has no return position, so its completion stays after the event that was read before it.
    const at = position === never ? (this.#events.at(-1)?.position ?? 0) : position;
    this.#events.push({ ...event, f: this.#events[operation]?.f ?? 0, type, position: at });
  }

  /** The ops are numbered from 0. One without a time has the time of the previous one. */
  finish(values: Values = this.values): Op[] {
    let time = 0;
    this.#events.sort((a, b) => a.position - b.position);
    return this.#events.map((event, index): Op => {
      const { process, type, form, a, b } = event;
      if (event.time > time) time = event.time;
      const [key, node] = [this.keys.list[event.key], this.nodes.list[event.node]];
      const value = form === forms.none ? undefined : values.value(a);
      return {
        index,
        time,
        process,
        type,
        f: this.functions.list[event.f] ?? "",
        ...(key !== undefined && { key }),
        ...(form === forms.plain && { value }),
        ...(form === forms.pair && { value: [value, values.value(b)] }),
        ...(form === forms.versioned && { value: { value, version: b } }),
        ...(event.error !== 0 && { error: this.errors.list[event.error] ?? "" }),
        ...(node !== undefined && { node }),
      };
    });
  }
}
