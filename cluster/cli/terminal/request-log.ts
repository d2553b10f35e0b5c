import type { NodeName } from "../../interfaces/node-env.ts";
import { redactText } from "../../interfaces/secrets/guess-secrets.ts";
import type { Invocation } from "../../interfaces/system.ts";
import { unlessBinary } from "../../interfaces/utilities/plain-text.ts";
import type { Answered } from "../../systems/preflight/first-check.ts";
import { visible } from "./output.ts";

type Asked = { readonly text: string; readonly sinceMs: number; count: number };
type Last = { readonly question: string; readonly shown: string; readonly answer: string };

/**
 * Prints the requests of the preflight check and their responses. A request that is repeated until it gets the expected response
 * is printed once, with the last response, the number of attempts and their duration.
 */
export class RequestLog {
  readonly #print: (text: string) => void;
  readonly #asked = new Map<string, Asked>();
  /** The requests that were printed, each with its kind of response. */
  readonly #printed = new Set<string>();
  #last: Last | null = null;

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  /** Takes one response, for `try`. Requests with the same `question` count as attempts of one request. */
  hear(question: string, node: NodeName, invocation: Invocation, answered: Answered): void {
    const { f, key, value } = invocation;
    const text = [node, f, key, JSON.stringify(value)]
      .filter((word) => word !== undefined)
      .join(" ");
    const asked = this.#asked.get(question) ?? { text, sinceMs: performance.now(), count: 0 };
    asked.count += 1;
    this.#asked.set(question, asked);
    const shown = `${question} ${answered.completion.type}`;
    const isSame = this.#last?.question === question;
    // A restarted script repeats the requests before the one that stopped it.
    if (!isSame && this.#printed.has(shown)) return;
    if (!isSame) this.end();
    this.#last = { question, shown, answer: visible(answerOf(answered)) };
  }

  /** Prints the last request. */
  end(): void {
    if (this.#last === null) return;
    const { question, shown, answer } = this.#last;
    const { text = "", count = 1, sinceMs = 0 } = this.#asked.get(question) ?? {};
    const seconds = ((performance.now() - sinceMs) / 1000).toFixed(1);
    const repeated = count === 1 ? "" : `\n    (the last of ${count} responses in ${seconds} s)`;
    this.#print(`${text}\n    ${answer}${repeated}`);
    this.#printed.add(shown);
    this.#last = null;
  }
}

function answerOf({ completion: { type, value, error }, said }: Answered): string {
  const shown = JSON.stringify(value, (_, part) =>
    typeof part === "string" ? unlessBinary(part) : part,
  );
  const means = type === "ok" ? `ok ${redactText(shown ?? "")}` : `${type} ${error ?? ""}`;
  return said === "" || said === error ? means : `${said}  ->  ${means}`;
}
