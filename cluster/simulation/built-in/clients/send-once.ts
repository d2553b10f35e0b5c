import type { NodeName, Outcome, Request } from "../../../interfaces/node-env.ts";
import type { ClientContext, Completion } from "../../../interfaces/system.ts";
import { type Fields, fieldsOf } from "../body-fields.ts";

/** The backoff when no node is left to try. */
const pauseMs = 100;

/** A completion whose value is the response body if it is `ok`. */
export type Answer = Completion & { readonly value?: Fields };

/**
 * A client for requests that must not be executed twice. It tries another node only while every attempt definitely had no
 * effect (not sent, or 421). 200 is `ok`. 400, 409, a last 421 and an unsent request are `fail`, and the rest is `info`.
 */
export class OnceClerk {
  /** The node for the next attempt. */
  target: NodeName;
  /** How often `target` has changed. */
  moves = 0;
  readonly #context: ClientContext;
  #isClosed = false;

  constructor(context: ClientContext) {
    const { nodes, process, home } = context;
    this.#context = context;
    // Use the process, not the thread, so that the successor of a client that got no response starts at another node.
    this.target = home ?? nodes[process % nodes.length] ?? "";
  }

  /** Switches to the given node, or by default to the next node. */
  moveOn(to?: NodeName): void {
    const { nodes } = this.#context;
    this.target = to ?? nodes[(nodes.indexOf(this.target) + 1) % nodes.length] ?? this.target;
    this.moves += 1;
  }

  /** Calls `request` to build each attempt. */
  send(
    request: () => Request,
    done: (answer: Answer) => void,
    timeoutMs: number = this.#context.timeoutMs,
  ): void {
    const {
      env: { clock, requester },
      nodes,
    } = this.#context;
    const deadlineNs = clock.now() + timeoutMs * 1e6;
    const leftMs = (): number => Math.max(1, (deadlineNs - clock.now()) / 1e6);
    let copies = 0;
    const sendCopy = (): void => {
      const node = this.target;
      if (this.#isClosed) return;
      requester.request(node, request(), leftMs(), (outcome) => {
        if (this.#isClosed) return;
        const isRedirect =
          outcome.kind === "not-sent" || (outcome.kind === "response" && outcome.status === 421);
        if (!isRedirect || leftMs() < 2 * pauseMs) return done(answerOf(outcome, node));
        const { leader } = fieldsOf(outcome.kind === "response" ? outcome.body : null);
        this.moveOn(nodes.find((one) => one === leader));
        copies += 1;
        if (copies < nodes.length) sendCopy();
        else clock.setTimer(pauseMs, sendCopy);
      });
    };
    sendCopy();
  }

  /** No callback fires afterwards, and nothing more is sent. */
  close(): void {
    this.#isClosed = true;
  }
}

/** Converts the outcome of one attempt to a completion. */
export function answerOf(outcome: Outcome, node: NodeName): Answer {
  if (outcome.kind === "not-sent") return { type: "fail", error: "refused", node };
  if (outcome.kind === "lost") return { type: "info", error: outcome.error, node };
  const { status } = outcome;
  const body = fieldsOf(outcome.body);
  if (status === 200) return { type: "ok", value: body, node };
  const { error } = body;
  if (typeof error !== "string") return { type: "info", error: `http-${status}`, node };
  return { type: [400, 409, 421].includes(status) ? "fail" : "info", error, node };
}
