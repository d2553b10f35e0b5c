import type {
  CustomArgument,
  CustomOperation,
  CustomOperations,
} from "../../../cluster/interfaces/custom-operations.ts";
import type { Invocation } from "../../../cluster/interfaces/subject.ts";
import { isMapping, mappingIn } from "../../yaml/yaml-source.ts";
import { objectNamed, takenValues } from "../objects.ts";
import type { Caller, Draws, ModelGenerator, Target } from "./model-generator.ts";

/** During the load, arguments come from this many of the latest acknowledged operations, so that clients contend. */
const recentMax = 1000;

/** The arguments that one acknowledged operation provides, and its key. */
type Earlier = { readonly key: string | undefined; readonly args: Record<string, unknown> };
/** The acknowledged operations `f`, which provide the arguments at `paths` to the operation `user`. */
type Source = {
  readonly user: string;
  readonly f: string;
  readonly paths: [name: string, path: readonly string[]][];
  earlier: Earlier[];
};

export type CustomGenerator = ModelGenerator & {
  /** The final reads that custom operations add. */
  customFinalReads(keys: readonly string[]): Invocation[];
  /** Keeps later writes from taking the `from` values of this write, or its key. */
  retire(write: Invocation): void;
};

/** Adds a system's custom operations to the generator of its built-in model. */
export function withCustomOperations(
  model: ModelGenerator,
  operations: CustomOperations,
  draws: Pick<Draws, "rng" | "uniqueValue">,
): CustomGenerator {
  if (operations.size === 0)
    return { ...model, customFinalReads: () => [], retire: () => undefined };
  const sources = [...operations].flatMap(([user, { args }]) => sourcesOf(user, args));
  const sourcesFor = (f: string): Source[] => sources.filter(({ user }) => user === f);
  const pick = ({ earlier }: Source): Earlier =>
    earlier[draws.rng.int(Math.max(0, earlier.length - recentMax), earlier.length - 1)] as Earlier;
  let callCount = 0;

  function invoke(f: string, key: string, process: number, earlier: readonly Earlier[]) {
    const { args, hasKey, isReadOnly, isIdempotent } = operations.get(f) as CustomOperation;
    const taken = Object.assign({}, ...earlier.map((one) => one.args));
    const value = Object.entries(args).map(([name, argument]) => [
      name,
      argument.kind === "earlier" ? taken[name] : generate(argument, process, draws),
    ]);
    return {
      f,
      // An id is usually meaningful only under the key that it was created with.
      ...(hasKey && { key: earlier[0]?.key ?? key }),
      ...(value.length > 0 && { value: Object.fromEntries(value) }),
      custom: isReadOnly ? "read" : "write",
      ...(isIdempotent && !isReadOnly && { callId: ++callCount }),
    } satisfies Invocation;
  }

  const build: ModelGenerator["build"] = (operation, key, caller: Caller, target) => {
    const declared = operations.get(operation.f);
    if (declared === undefined) return model.build(operation, key, caller, target);
    // The sources no longer have the values of a retired object.
    if (target?.write.f === operation.f)
      return invoke(operation.f, key, caller.process, [
        { key, args: mappingIn(target.write.value) },
      ]);
    const own = sourcesFor(operation.f);
    const empty = own.find(({ earlier }) => earlier.length === 0);
    // This ends, because a system file cannot declare a cycle.
    if (empty !== undefined) return build({ f: empty.f, weight: 1 }, key, caller);
    const earlier = own.map((one) => (target && namedIn(one, target, declared)) ?? pick(one));
    return invoke(operation.f, key, caller.process, earlier);
  };

  return {
    ...model,
    build,
    retire: (write) => retire(write, sources, operations),
    observe(caller, invocation, completion) {
      if (!operations.has(invocation.f)) model.observe?.(caller, invocation, completion);
      if (completion.type !== "ok") return;
      for (const source of sources) {
        if (source.f === invocation.f) remember(source, invocation, completion.value);
      }
    },
    customFinalReads: (keys) =>
      [...operations].flatMap(([f, { isFinal, hasKey }]) => {
        const own = sourcesFor(f);
        if (!isFinal || own.some(({ earlier }) => earlier.length === 0)) return [];
        if (own.length === 0) return (hasKey ? keys : [""]).map((key) => invoke(f, key, 0, []));
        const length = Math.max(...own.map(({ earlier }) => earlier.length));
        return Array.from({ length }, (_, at) =>
          invoke(
            f,
            keys[0] ?? "",
            0,
            own.map((source) => source.earlier[at] ?? pick(source)),
          ),
        );
      }),
  };
}

/** The latest call that gives `user` the target's object. */
function namedIn({ earlier }: Source, { object, write }: Target, user: CustomOperation) {
  return earlier.findLast(({ key = write.key, args }) =>
    Object.values(args).some((id) => objectNamed(user, key, id) === object),
  );
}

function retire(write: Invocation, sources: readonly Source[], operations: CustomOperations): void {
  const own = operations.get(write.f);
  const taken = takenValues(own, write.value);
  for (const source of sources) {
    const { isReadOnly, ignoresKey } = operations.get(source.user) as CustomOperation;
    if (isReadOnly) continue;
    const sharesKeys = write.key !== undefined && !own?.ignoresKey && !ignoresKey;
    source.earlier = source.earlier.filter(
      ({ key, args }) =>
        !(sharesKeys && key === write.key) &&
        Object.values(args).some((one) => !taken.includes(one)),
    );
  }
}

/** Arguments that name the same operation share a source, so that they come from the same call. */
function sourcesOf(user: string, args: CustomOperation["args"]): Source[] {
  const sources = new Map<string, Source>();
  for (const [name, argument] of Object.entries(args)) {
    if (argument.kind !== "earlier") continue;
    const { f, path } = argument;
    const source = sources.get(f) ?? { user, f, paths: [], earlier: [] };
    source.paths.push([name, path]);
    sources.set(f, source);
  }
  return [...sources.values()];
}

function remember(source: Source, { key, value }: Invocation, result: unknown): void {
  const seen = { ...(isMapping(value) ? value : { value }), result };
  const args = source.paths.map(([name, path]) => [name, path.reduce<unknown>(fieldOf, seen)]);
  if (args.some(([, found]) => found === undefined || found === null)) return;
  source.earlier.push({ key, args: Object.fromEntries(args) });
}

function fieldOf(value: unknown, name: string): unknown {
  return Array.isArray(value) ? value[Number(name)] : mappingIn(value)[name];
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
