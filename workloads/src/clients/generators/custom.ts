// Generates the calls of a system file's custom operations and journeys. An argument with `from` takes its value from an earlier
// acknowledged call. A `Source` collects those calls, and its `taker` is the operation that has the argument.
import type {
  CustomArgument,
  CustomOperation,
  CustomOperations,
} from "../../../../cluster/interfaces/custom-operations.ts";
import type { Completion, Invocation } from "../../../../cluster/interfaces/system.ts";
import { mappingIn } from "../../yaml/yaml-source.ts";
import { isLaterStep, Journeys, type Step } from "../application/journeys.ts";
import type { Caller, Draws, ModelGenerator, Target } from "./model-generator.ts";
import {
  type Earlier,
  namedIn,
  offeredTo,
  remember,
  retire,
  type Source,
  sourcesOf,
} from "./sources.ts";

/** During the load, arguments come from this many of the latest acknowledged operations, so that clients contend. */
const recentMax = 1000;

type Actor = Pick<Invocation, "user" | "session" | "journey"> & { readonly process: number };

export type CustomGenerator = ModelGenerator & {
  /** The final reads that custom operations add. */
  customFinalReads(keys: readonly string[]): Invocation[];
  /** Keeps later writes from taking the `from` values of this write, or its key. */
  retire(write: Invocation): void;
  /** The step that continues the caller's journey. Undefined between journeys. */
  nextStep(caller: Caller): Step | undefined;
  /** A call of `f` that is not going to be made, but whose prerequisites are real. Undefined if they are missing. */
  draft(f: string, key: string): Invocation | undefined;
};

/** Adds a system's custom operations to the generator of its built-in model. */
export function withCustomOperations(
  model: ModelGenerator,
  operations: CustomOperations,
  draws: Pick<Draws, "rng" | "uniqueValue">,
  journeys: Journeys = new Journeys(operations),
): CustomGenerator {
  const observe: ModelGenerator["observe"] = (caller, invocation, completion) => {
    if (!operations.has(invocation.f)) model.observe?.(caller, invocation, completion);
    journeys.observe(invocation, completion);
  };
  const none = (): undefined => undefined;
  if (operations.size === 0)
    return {
      ...model,
      observe,
      customFinalReads: () => [],
      retire: none,
      nextStep: (caller) => journeys.nextOf(caller),
      draft: none,
    };
  const calls = new CustomCalls(model, operations, draws, journeys);
  return {
    ...model,
    build: calls.build,
    retire: (write) => retire(write, calls.sources, operations),
    observe(caller, invocation, completion) {
      observe(caller, invocation, completion);
      calls.observe(invocation, completion);
    },
    nextStep: (caller) => calls.nextStep(caller),
    draft: (f, key) => calls.draft(f, key),
    customFinalReads: (keys) =>
      [...operations].flatMap(([f, { isFinal }]) => (isFinal ? calls.finalReads(f, keys) : [])),
  };
}

class CustomCalls {
  readonly sources: readonly Source[];
  readonly #model: ModelGenerator;
  readonly #operations: CustomOperations;
  readonly #draws: Pick<Draws, "rng" | "uniqueValue">;
  readonly #journeys: Journeys;
  /** The users whose calls may have had an effect. */
  readonly #users = new Set<number>();
  #callCount = 0;

  constructor(
    model: ModelGenerator,
    operations: CustomOperations,
    draws: Pick<Draws, "rng" | "uniqueValue">,
    journeys: Journeys,
  ) {
    this.sources = [...operations].flatMap(([f, operation]) => sourcesOf(f, operation));
    this.#model = model;
    this.#operations = operations;
    this.#draws = draws;
    this.#journeys = journeys;
  }

  /** For any step, this continues the caller's journey, or else begins the step's own. */
  readonly build: ModelGenerator["build"] = (operation, key, caller, target) => {
    const declared = this.#operations.get(operation.f);
    if (declared === undefined) return this.#model.build(operation, key, caller, target);
    const step = declared.journey && this.nextStep(caller);
    return step
      ? this.#invokeStep(step, caller.process)
      : this.#begin(operation.f, key, caller, target);
  };

  /** A journey ends early if a `from` value of its next step is missing or retired. */
  nextStep(caller: Caller): Step | undefined {
    const step = this.#journeys.nextOf(caller);
    return step && this.#isReady(step) ? step : undefined;
  }

  observe(invocation: Invocation, completion: Completion): void {
    if (invocation.user !== undefined && completion.type !== "fail")
      this.#users.add(invocation.user);
    if (completion.type !== "ok") return;
    for (const source of this.sources) {
      if (source.f === invocation.f) remember(source, invocation, completion.value);
    }
  }

  draft(f: string, key: string): Invocation | undefined {
    if (isLaterStep(f, this.#operations)) {
      const steps = this.#journeys.reached(f);
      const step = steps.findLast(({ isUntouched }) => isUntouched) ?? steps.at(-1);
      return step && this.#isReady(step) ? this.#invokeStep(step, 0) : undefined;
    }
    const thread = this.#users.size === 0 ? 0 : this.#draws.rng.pick([...this.#users]);
    const call = this.#begin(f, key, { process: 0, thread });
    return call.f === f ? call : undefined;
  }

  finalReads(f: string, keys: readonly string[]): Invocation[] {
    if (isLaterStep(f, this.#operations)) {
      const steps = this.#journeys.reached(f).filter((step) => this.#isReady(step));
      // The faults may have ended the journey's session.
      return steps.map((step) => this.#invokeStep({ ...step, session: undefined }, 0));
    }
    const { hasKey, hasUser } = this.#declared(f);
    return (hasUser ? [...this.#users] : [undefined]).flatMap((user) => {
      const actor = { process: 0, user };
      const offers = this.#offers(f, actor);
      if (offers.some((all) => all.length === 0)) return [];
      if (offers.length === 0)
        return (hasKey ? keys : [""]).map((key) => this.#invoke(f, key, actor, []));
      const length = Math.max(...offers.map((all) => all.length));
      return Array.from({ length }, (_, at) =>
        this.#invoke(
          f,
          keys[0] ?? "",
          actor,
          offers.map((all) => all[at] ?? this.#pick(all)),
        ),
      );
    });
  }

  /** A call of an operation or of its journey's first step, or else of an operation that has to come before it. */
  #begin(wanted: string, key: string, caller: Caller, target?: Target): Invocation {
    const { journey, hasUser } = this.#declared(wanted);
    const steps = journey?.steps ?? [wanted];
    const [f = wanted] = steps;
    const actor = {
      process: caller.process,
      user: hasUser ? (this.#ownerFor(f, target) ?? caller.thread) : undefined,
      journey: journey && this.#journeys.begin(journey.name, key, caller),
    };
    // The sources no longer have the values of a retired object.
    if (target?.write.f === f)
      return this.#invoke(f, key, actor, [{ key, args: mappingIn(target.write.value) }]);
    const needed = this.sources.filter(
      ({ taker, within }) => steps.includes(taker) && within !== "journey",
    );
    const empty = needed.find((source) => offeredTo(source, actor).length === 0);
    // This ends, because a system file cannot declare a cycle.
    if (empty !== undefined) return this.build({ f: empty.f, weight: 1 }, key, caller);
    const named = (all: Earlier[]) => target && namedIn(all, target, this.#declared(f));
    return this.#invoke(
      f,
      key,
      actor,
      this.#offers(f, actor).map((all) => named(all) ?? this.#pick(all)),
    );
  }

  /** The user that a write must act as to reach the target's object. Undefined if every user can reach it. */
  #ownerFor(f: string, target: Target | undefined): number | undefined {
    if (target === undefined) return undefined;
    const { scope = "shared", isScopeGuessed } = this.#declared(f).eventually || {};
    const isPrivate = scope !== "shared" && !isScopeGuessed;
    const takesOwn = this.sources.some(({ taker, within }) => taker === f && within === "user");
    return isPrivate || takesOwn || target.isForSameUser ? target.write.user : undefined;
  }

  #invokeStep(step: Step, process: number): Invocation {
    const earlier = this.#offers(step.f, step).map((all) => this.#pick(all));
    return this.#invoke(step.f, step.journey.key, { ...step, process }, earlier);
  }

  #invoke(f: string, drawnKey: string, actor: Actor, earlier: readonly Earlier[]): Invocation {
    const { args, hasKey, isReadOnly, isIdempotent } = this.#declared(f);
    const { process, user, session, journey } = actor;
    const taken = Object.assign({}, ...earlier.map((one) => one.args));
    const value = Object.entries(args).map(([name, argument]) => [
      name,
      argument.kind === "earlier" ? taken[name] : generate(argument, process, this.#draws),
    ]);
    // An id is usually meaningful only under the key that it was created with.
    const key = earlier[0]?.key ?? drawnKey;
    return {
      f,
      ...(hasKey && { key }),
      ...(value.length > 0 && { value: Object.fromEntries(value) }),
      custom: isReadOnly ? "read" : "write",
      ...(isIdempotent && !isReadOnly && { callId: ++this.#callCount }),
      ...(user !== undefined && { user }),
      ...(journey && {
        session,
        journey: isLaterStep(f, this.#operations) ? journey : { ...journey, key },
      }),
    };
  }

  #isReady(step: Step): boolean {
    return this.#offers(step.f, step).every((all) => all.length > 0);
  }

  /** For each source of `f`, the calls that this user and journey may take their values from. */
  #offers(f: string, actor: Omit<Actor, "process">): Earlier[][] {
    return this.sources
      .filter(({ taker }) => taker === f)
      .map((source) => offeredTo(source, actor));
  }

  #pick(all: readonly Earlier[]): Earlier {
    return all[this.#draws.rng.int(Math.max(0, all.length - recentMax), all.length - 1)] as Earlier;
  }

  #declared(f: string): CustomOperation {
    return this.#operations.get(f) as CustomOperation;
  }
}

function generate(
  argument: Exclude<CustomArgument, { kind: "earlier" }>,
  process: number,
  { rng, uniqueValue }: Pick<Draws, "rng" | "uniqueValue">,
): unknown {
  if (argument.kind === "range") return rng.int(argument.least, argument.most);
  if (argument.kind === "choice") return rng.pick(argument.choices);
  return argument.kind === "unique" ? uniqueValue() : process;
}
