import type { Aim, CallLog } from "../../../interfaces/named-calls.ts";
import { ArmedAim } from "../armed-aim.ts";
import { CallBuffer } from "../call-buffer.ts";
import { Conversation } from "../conversation.ts";
import type { Side, Wire } from "../protocol.ts";

/** What each side sent, in order and in Latin-1. */
export type Exchange = (readonly [Side, string])[];
export type TestAim = Pick<Aim, "name" | "fault"> & Partial<Aim>;

/** A conversation without sockets. It leaves TLS alone, so it has no reason to change a byte. */
export class Replay {
  readonly passed: Record<Side, string> = { requests: "", responses: "" };
  readonly conversation: Conversation;
  readonly #log = new CallBuffer();
  armed: ArmedAim | undefined;
  gate: ArmedAim | undefined;
  cut: string | undefined;

  constructor(aim?: TestAim, sessions: Wire["sessions"] = new Map()) {
    let nowMs = 0;
    const sink = (side: Side) => ({
      write: (bytes: Buffer) => {
        this.passed[side] += bytes.toString("latin1");
      },
      end() {},
    });
    this.conversation = new Conversation(
      {
        origin: { caller: "app", callee: "db", node: "app", connection: 1 },
        log: this.#log,
        tls: { isRequired: true, toleratedFailures: 0 },
        sessions,
        aim: () => this.armed,
        gate: () => this.gate,
        nowMs: () => nowMs++,
      },
      {
        requests: sink("requests"),
        responses: sink("responses"),
        cut: (how) => {
          this.cut = how;
        },
        resume() {},
        decrypt() {},
      },
    );
    if (aim) this.arm(aim);
  }

  arm(aim: TestAim): this {
    this[aim.isGate ? "gate" : "armed"] = new ArmedAim({
      caller: "app",
      callee: "db",
      occurrence: 1,
      ...aim,
    });
    return this;
  }

  play(exchange: Exchange): this {
    for (const [side, text] of exchange)
      if (text !== "") this.conversation.receive(side, Buffer.from(text, "latin1"));
    return this;
  }

  /** The sides take turns, starting with the caller. */
  turns(...texts: string[]): this {
    return this.play(texts.map((text, at) => [at % 2 ? "responses" : "requests", text]));
  }

  end(): this {
    this.conversation.end("requests");
    this.conversation.end("responses");
    this.conversation.close();
    return this;
  }

  takeLog(): CallLog {
    return this.#log.take();
  }
}
