import type { NodeName, Response } from "../../../interfaces/node-env.ts";
import { notLeader, outcomeUnknown } from "../responses.ts";
import type { MasterCall, ToMaster } from "./messages.ts";
import { type MasterParts, Placer } from "./placer.ts";

/**
 * The GFS master, which is the Raft leader of the operation log. It serves the clients' namespace requests. For each term it
 * creates a placer, which grants leases and re-replicates chunks.
 */
export class Master {
  readonly #parts: MasterParts;
  #placer: Placer | null = null;

  constructor(parts: MasterParts) {
    this.#parts = parts;
  }

  serve(call: MasterCall, respond: (response: Response) => void): void {
    const { env, raft, metadata, rules } = this.#parts;
    const { f, key, count } = call;
    const ids = metadata.files.get(key);
    if (f === "stat" || (f === "locate" && (ids?.length ?? 0) >= count)) {
      raft.read((refusal) =>
        respond(refusal === null ? this.#answer(call, true) : notLeader(raft.state()?.leader)),
      );
      return;
    }
    const isEarly = !rules.waitsForLog() && f !== "locate" && this.#current() !== null;
    if (isEarly) respond(this.#answer(call, (ids === undefined) === (f === "create")));
    raft.propose(call, (refusal, isDone) => {
      if (isEarly) return;
      if (refusal !== null)
        return respond(refusal === "not-leader" ? notLeader(raft.state()?.leader) : outcomeUnknown);
      env.reach("after-log");
      respond(this.#answer(call, isDone === true));
      env.clock.setTimer(0, () => this.#current()?.repair());
    });
  }

  #answer({ f, key }: MasterCall, isDone: boolean): Response {
    if (!isDone) return { status: 409, body: { error: f === "create" ? "exists" : "ErrNoKey" } };
    const { files, chunks } = this.#parts.metadata;
    return {
      status: 200,
      body: { chunks: files.get(key)?.map((id) => chunks.get(id)?.placement ?? null) ?? null },
    };
  }

  receive(from: NodeName, frame: ToMaster): void {
    this.#current()?.receive(from, frame);
  }

  tick(): void {
    this.#current()?.tick();
  }

  #current(): Placer | null {
    const state = this.#parts.raft.state();
    if (state?.role !== "leader") this.#placer = null;
    else if (this.#placer?.term !== state.currentTerm)
      this.#placer = new Placer(this.#parts, state.currentTerm);
    return this.#placer;
  }
}
