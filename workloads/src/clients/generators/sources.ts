// The values for `from` arguments. For example, `cancel` takes its `id` from the result of an earlier acknowledged `order`.
import type {
  CustomOperation,
  CustomOperations,
} from "../../../../cluster/interfaces/custom-operations.ts";
import type { Invocation } from "../../../../cluster/interfaces/system.ts";
import { isMapping, mappingIn } from "../../yaml/yaml-source.ts";
import { objectNamed, takenValues } from "../application/objects.ts";
import type { Target } from "./model-generator.ts";

/** The arguments that one acknowledged operation provides, with its key, its user and its journey. */
export type Earlier = Pick<Invocation, "user" | "journey"> & {
  readonly key: string | undefined;
  readonly args: Record<string, unknown>;
};

/** The acknowledged operations `f`, which provide the `from` arguments at `paths` to the operation `taker`. */
export type Source = {
  readonly taker: string;
  readonly f: string;
  readonly paths: [name: string, path: readonly string[]][];
  /** Whose calls the taker may use. */
  readonly within: "journey" | "user" | "run";
  earlier: Earlier[];
};

export function offeredTo(
  { within, earlier }: Source,
  { user, journey }: Pick<Invocation, "user" | "journey">,
): Earlier[] {
  if (within === "run") return earlier;
  // The operations of a built-in model belong to no user.
  return earlier.filter((one) =>
    within === "user" ? (one.user ?? user) === user : one.journey?.id === journey?.id,
  );
}

/** The latest call that gives `taker` the target's object. */
export function namedIn(
  earlier: readonly Earlier[],
  { object, write }: Target,
  taker: CustomOperation,
): Earlier | undefined {
  return earlier.findLast(({ key = write.key, args }) =>
    Object.values(args).some((id) => objectNamed(taker, key, id) === object),
  );
}

/** Keeps later writes away from the object of this write, so that they cannot repair or hide what it has left. */
export function retire(
  write: Invocation,
  sources: readonly Source[],
  operations: CustomOperations,
): void {
  const own = operations.get(write.f);
  const taken = takenValues(own, write.value);
  for (const source of sources) {
    const { isReadOnly, ignoresKey } = operations.get(source.taker) as CustomOperation;
    if (isReadOnly || source.within === "journey") continue;
    const sharesKeys = write.key !== undefined && !own?.ignoresKey && !ignoresKey;
    source.earlier = source.earlier.filter(
      ({ key, args }) =>
        !(sharesKeys && key === write.key) &&
        Object.values(args).some((one) => !taken.includes(one)),
    );
  }
}

/** Arguments that name the same operation share a source, so that they come from the same call. */
export function sourcesOf(taker: string, { args, hasUser, journey }: CustomOperation): Source[] {
  const sources = new Map<string, Source>();
  for (const [name, argument] of Object.entries(args)) {
    if (argument.kind !== "earlier") continue;
    const { f, path, isOfAnyUser } = argument;
    const within = journey?.steps.includes(f)
      ? "journey"
      : hasUser && !isOfAnyUser
        ? "user"
        : "run";
    const source: Source = sources.get(f) ?? { taker, f, within, paths: [], earlier: [] };
    source.paths.push([name, path]);
    sources.set(f, source);
  }
  return [...sources.values()];
}

export function remember(
  source: Source,
  { key, value, user, journey }: Invocation,
  result: unknown,
): void {
  const seen = { ...(isMapping(value) ? value : { value }), result };
  const args = source.paths.map(([name, path]) => [name, path.reduce<unknown>(fieldOf, seen)]);
  if (args.some(([, found]) => found === undefined || found === null)) return;
  source.earlier.push({ key, user, journey, args: Object.fromEntries(args) });
}

function fieldOf(value: unknown, name: string): unknown {
  return Array.isArray(value) ? value[Number(name)] : mappingIn(value)[name];
}
