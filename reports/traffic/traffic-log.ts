/** The file in a run's folder that has every message with its body, and every line that a node printed, in order of time. */
export const trafficFile = "traffic.jsonl";

/** A longer body or line is cut. Programs that gossip their whole state would otherwise write gigabytes. */
const lengthMax = 1000;

/** Formats the lines of `trafficFile`. The reader depends on the order of their first fields. */
export class TrafficLog {
  readonly #write: (line: string) => void;
  readonly #nowNs: () => number;
  #lastId = 0;

  /** `nowNs` is the clock of the history. */
  constructor(write: (line: string) => void, nowNs: () => number) {
    this.#write = write;
    this.#nowNs = nowNs;
  }

  /** Returns the message's id. The diagram labels the message with the body's `type`. */
  sent(from: string, to: string, body: { readonly [field: string]: unknown }): number {
    const text = JSON.stringify(body);
    const content =
      text.length > lengthMax
        ? `"body":${JSON.stringify({ type: body["type"] })},"cut":${JSON.stringify(cut(text))}`
        : `"body":${text}`;
    this.#lastId += 1;
    this.#add(
      `"sent":${this.#lastId},"from":${JSON.stringify(from)},"to":${JSON.stringify(to)},${content}`,
    );
    return this.#lastId;
  }

  /** Call this for each copy that arrives. */
  received(id: number): void {
    this.#add(`"received":${id}`);
  }

  printed(node: string, text: string): void {
    this.#add(`"printed":${JSON.stringify(cut(text))},"from":${JSON.stringify(node)}`);
  }

  #add(fields: string): void {
    this.#write(`{"time":${this.#nowNs()},${fields}}`);
  }
}

function cut(text: string): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}
