/** The file in a run's folder that has every message with its body, and every line that a node printed, in order of time. */
export const trafficFile = "traffic.jsonl";

/** A longer body or line is cut. Programs that gossip their whole state would otherwise write gigabytes. */
const lengthMax = 1000;
/** Printed lines have a limit of their own, so that a flood of them leaves room for the messages. */
const printedMax = 50e6;
const printedNote = `Whitewater: the nodes printed ${printedMax / 1e6} MB, so ${trafficFile} has no later lines. The logs have the last ones`;
const fullNote = `Whitewater: ${trafficFile} is full, so later messages and lines are not recorded`;

/** Formats the lines of `trafficFile`. The reader depends on the order of their first fields. */
export class TrafficLog {
  readonly #write: (line: string) => void;
  readonly #nowNs: () => number;
  #lastId = 0;
  #lastRecordedId = 0;
  #room: number;
  #printedRoom = printedMax;

  /** `nowNs` is the clock of the history. Recording ends after `sizeMax` characters, so that a flood does not fill the disk. */
  constructor(write: (line: string) => void, nowNs: () => number, sizeMax = 500e6) {
    this.#room = sizeMax;
    this.#write = write;
    this.#nowNs = nowNs;
  }

  /**
   * Returns the message's id. The diagram labels the message with the body's `type`. `isStale` marks a service's response that
   * does not come from the value that was written last.
   */
  sent(
    from: string,
    to: string,
    body: { readonly [field: string]: unknown },
    isStale = false,
  ): number {
    this.#lastId += 1;
    if (this.#room <= 0) return this.#lastId;
    this.#lastRecordedId = this.#lastId;
    const text = JSON.stringify(body);
    const content =
      text.length > lengthMax
        ? `"body":${JSON.stringify({ type: body["type"] })},"cut":${JSON.stringify(cut(text))}`
        : `"body":${text}`;
    this.#add(
      `"sent":${this.#lastId},"from":${JSON.stringify(from)},"to":${JSON.stringify(to)},${content}${isStale ? ',"stale":true' : ""}`,
      from,
    );
    return this.#lastId;
  }

  /** Call this for each copy that arrives. Even a full log takes it, or a recorded message would look lost. */
  received(id: number): void {
    if (id <= this.#lastRecordedId) this.#write(`{"time":${this.#nowNs()},"received":${id}}`);
  }

  printed(node: string, text: string): void {
    if (this.#room <= 0 || this.#printedRoom <= 0) return;
    const before = this.#room;
    this.#add(printedFields(node, text), node);
    this.#printedRoom -= before - this.#room;
    if (this.#printedRoom <= 0 && this.#room > 0) this.#add(printedFields(node, printedNote), node);
  }

  #add(fields: string, node: string): void {
    const start = `{"time":${this.#nowNs()},`;
    this.#write(`${start}${fields}}`);
    this.#room -= start.length + fields.length;
    if (this.#room <= 0) this.#write(`${start}${printedFields(node, fullNote)}}`);
  }
}

function printedFields(node: string, text: string): string {
  return `"printed":${JSON.stringify(cut(text))},"from":${JSON.stringify(node)}`;
}

function cut(text: string): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}
