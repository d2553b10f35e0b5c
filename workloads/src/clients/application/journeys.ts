// A journey is a sequence of steps that one client sends in order, such as add to cart and then pay. A pass is one execution.
import type { CustomOperations } from "../../../../cluster/interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import type { StepSpec } from "../../operation-spec.ts";
import type { Caller } from "../generators/model-generator.ts";

type Journey = NonNullable<Invocation["journey"]>;

/** A step that one pass of a journey has reached. */
export type Step = Pick<Invocation, "f" | "user" | "session" | "awayFrom"> & {
  readonly journey: Journey;
  /** Set in a journey of the workload, whose steps are operations of the model. */
  readonly spec?: StepSpec;
  /** The session in which each user has sent the earlier steps, by the name in `as`. */
  readonly sessions: ReadonlyMap<string | undefined, Invocation["session"]>;
  /** Whether no call of it can have had an effect. */
  isUntouched: boolean;
};

/** How far a client has come in its latest pass. `next` is absent once the pass has ended, or waits for a retry. */
type Position = { readonly id: number; readonly at: number; readonly next?: Step };

/** Follows each client through its journeys. Only outcomes move a client, because a generated call may never be sent. */
export class Journeys {
  readonly #operations: CustomOperations;
  readonly #positions = new Map<number, Position>();
  readonly #reached = new Map<string, Map<number, Step>>();
  /** The later steps of each client's latest journey of the workload. */
  readonly #written = new Map<number, readonly StepSpec[]>();
  #count = 0;

  constructor(operations: CustomOperations) {
    this.#operations = operations;
  }

  begin(name: string, key: string, { thread }: Caller): Journey {
    return { name, id: ++this.#count, client: thread, key, results: {} };
  }

  /** Begins the journey of an operation that has `then`. */
  beginWith(f: string, then: readonly StepSpec[], key: string, caller: Caller): Journey {
    const name = [f, ...then.map((step) => step.f)].join("-");
    this.#written.set(caller.thread, then);
    return { ...this.begin(name, key, caller), step: 0 };
  }

  /** The step that the client must send before it starts anything else. */
  nextOf({ thread }: Caller): Step | undefined {
    return this.#positions.get(thread)?.next;
  }

  /** One entry for each pass that has reached `f`. Empty for a first step. */
  reached(f: string): Step[] {
    return [...(this.#reached.get(f)?.values() ?? [])];
  }

  observe({ f, value, user, journey }: Invocation, completion: Completion): void {
    if (journey === undefined) return;
    if (journey.step !== undefined) {
      this.#advance(journey, journey.step + 1, completion);
      return;
    }
    const { type, rejected, session, value: result = value } = completion;
    const { id, client } = journey;
    const own = this.#reached.get(f)?.get(id);
    if (own !== undefined && (type !== "fail" || rejected)) own.isUntouched = false;
    const steps = this.#operations.get(f)?.journey?.steps ?? [];
    const at = steps.indexOf(f);
    const known = this.#positions.get(client) ?? { id, at };
    // The second copy of a double click must neither repeat the next step nor end the journey.
    if (id < known.id || (id === known.id && at < known.at)) return;
    const following = type === "ok" ? steps[at + 1] : undefined;
    if (following === undefined) {
      this.#positions.set(client, { id, at });
      return;
    }
    const results = { ...journey.results, [f]: result };
    const sessions = new Map(own?.sessions);
    if (session !== undefined) sessions.set(this.#operations.get(f)?.as, session);
    const next = {
      f: following,
      user,
      session: sessions.get(this.#operations.get(following)?.as),
      sessions,
      journey: { ...journey, results },
      isUntouched: true,
    };
    this.#positions.set(client, { id, at: at + 1, next });
    this.#reached.set(following, (this.#reached.get(following) ?? new Map()).set(id, next));
  }

  #advance(journey: Journey, at: number, { type, node }: Completion): void {
    const spec = type === "ok" ? this.#written.get(journey.client)?.[at - 1] : undefined;
    const next = spec && {
      f: spec.f,
      spec,
      journey: { ...journey, step: at },
      ...(spec.node === "other" && { awayFrom: node ?? null }),
      sessions: new Map(),
      isUntouched: true,
    };
    this.#positions.set(journey.client, { id: journey.id, at, ...(next && { next }) });
  }
}

/** Whether an operation can run only after other steps of its journey. */
export function isLaterStep(f: string, operations: CustomOperations | undefined): boolean {
  return (operations?.get(f)?.journey?.steps[0] ?? f) !== f;
}
