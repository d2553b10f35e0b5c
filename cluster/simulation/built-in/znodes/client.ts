// The client of the built-in ZooKeeper-style service. `xid` numbers its calls, and `seen` is the highest zxid (position in the
// order of writes) that it has seen. `move-session` switches servers, and `drop-session` also abandons the session.
import type { Client, ClientContext, Completion, Invocation } from "../../../interfaces/system.ts";
import { type Answer, OnceClerk } from "../clients/send-once.ts";
import type { Call, Result, WatchEvent } from "./api.ts";

type Done = (completion: Completion) => void;
type Asked = Omit<Call, "xid" | "seen" | "connection">;

/**
 * Uses one session at a time, and stays with one server until that server cannot serve it. There are no pings, so only
 * requests keep a session alive. An expired session is replaced at the next operation.
 */
export class SessionClient implements Client {
  readonly #context: ClientContext;
  readonly #clerk: OnceClerk;
  #session: string | null = null;
  #seen = 0;
  #xid = 0;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#clerk = new OnceClerk(context);
  }

  invoke(invocation: Invocation, done: Done): void {
    const { f, key = "", value } = invocation;
    const session = this.#session;
    if (session === null) {
      this.#send({ f: "open", key: "", session: `p${this.#context.process}` }, (opened) => {
        if (opened.type === "ok") return this.invoke(invocation, done);
        this.#clerk.moveOn();
        done({ ...opened, type: "fail" });
      });
    } else if (f.endsWith("-session")) {
      // Like any other operation, this one succeeds only if a server responds.
      this.#send({ f: "get", key: "", session }, (completion) => {
        this.#clerk.moveOn();
        if (f === "drop-session") this.#session = null;
        done(completion);
      });
    } else {
      const written = (value ?? {}) as Asked;
      this.#send({ f, key, session, value: written.value, ifVersion: written.ifVersion }, done);
    }
  }

  readonly close = (): void => this.#clerk.close();

  #send({ f, key, session, value, ifVersion }: Asked, done: Done): void {
    const xid = ++this.#xid;
    const request = () => {
      const body: Call = {
        xid,
        seen: this.#seen,
        connection: this.#clerk.moves,
        f,
        key,
        session,
        value,
        ifVersion,
      };
      return { method: "POST", path: "/znodes", body } as const;
    };
    this.#clerk.send(request, (answer) => done(this.#read(answer)));
  }

  #read(answer: Answer): Completion {
    if (answer.value === undefined) return answer;
    const { node = "" } = answer;
    const { told, events } = answer.value as { told: Result; events: readonly WatchEvent[] };
    const { error, session, zxid } = told;
    if (error === "expired") {
      this.#session = null;
      return { type: "fail", error, node, events: [{ type: "expired", session }] };
    }
    this.#session = String(session);
    this.#seen = Math.max(this.#seen, Number(zxid));
    const completion: Completion =
      error === undefined
        ? { type: "ok", value: told, node }
        : { type: "fail", value: told, node, error };
    return events.length === 0 ? completion : Object.assign(completion, { events });
  }
}
