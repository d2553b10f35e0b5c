import * as fc from "fast-check";

/** What kind of application it is, and how its system file describes it. A repeated choice is more likely. */
const shapeChoices = {
  object: ["value", "fields", "list"],
  /** `reused`: the server takes the lowest free number. */
  id: ["client", "key", "server", "reused", "reused"],
  owner: ["no users", "no users", "everyone", "account", "login"],
  statesScope: [true, false],
  /** The response to a lost session. `declared` is status 401 with `loggedOut`, and `silent` is a success without an effect. */
  turnsAway: ["declared", "declared", 401, 403, "silent"],
  gone: [404, 404, 403],
  expects: ["value", "value", "result", "existence"],
  find: ["none", "none", "none", "pages", "search", "first page only"],
  quirk: [
    "none",
    "none",
    "none",
    "none",
    "idempotent",
    "journey",
    "inferred",
    "wrong guess",
    "ignores",
    "ignores undeclared",
    "unchecked write",
    "no part",
    "next node",
  ],
} as const;

const stepChoices = {
  action: ["create", "create", "change", "change", "change other", "remove"],
  /** Counts back from the latest object or item. */
  target: [0, 0, 0, 1],
  user: [0, 0, 0, 1],
  /** The last three are unknown to the client. A `late` call takes effect after all others. */
  outcome: [
    "ok",
    "ok",
    "ok",
    "ok",
    "ok",
    "ok",
    "rejected",
    "failed",
    "applied",
    "applied",
    "dropped",
    "late",
  ],
  /** What happens first. After `overtaken`, the next call overlaps this one, and takes effect before it. */
  event: ["", "", "", "", "", "", "", "overtaken", "fault", "lost sessions", "bad token"],
} as const;

const bugs = ["lost", "repeated", "half done", "rejected but applied", "no id"] as const;

type Chosen<Choices extends Record<string, readonly unknown[]>> = {
  readonly [Name in keyof Choices]: Choices[Name][number];
};
export type Shape = Chosen<typeof shapeChoices> & {
  /** A dropped call gets the response of a success. */
  readonly hidesFailures?: boolean;
};
export type Step = Chosen<typeof stepChoices> & { readonly bug?: (typeof bugs)[number] };

function choose<Choices extends Record<string, readonly unknown[]>>(choices: Choices) {
  const fields = Object.entries(choices).map(([name, all]) => [name, fc.constantFrom(...all)]);
  return fc.record(Object.fromEntries(fields)) as fc.Arbitrary<Chosen<Choices>>;
}

export const shapes: fc.Arbitrary<Shape> = choose(shapeChoices).map((shape) =>
  hasServerIds(shape) && shape.expects !== "existence" ? shape : { ...shape, find: "none" },
);

/** About half of the scripts have one bug. */
export const scripts: fc.Arbitrary<Step[]> = fc
  .tuple(
    fc.array(choose(stepChoices), { minLength: 1, maxLength: 5 }),
    fc.nat(4),
    fc.constantFrom(...bugs),
  )
  .map(([steps, place, bug]) => steps.map((step, at) => (at === place ? { ...step, bug } : step)));

export function hasServerIds({ id }: Shape): boolean {
  return id === "server" || id === "reused";
}

const finds = {
  none: undefined,
  pages: { http: "GET /list?page=${page}" },
  search: { http: "GET /list?ref=${value.ref}" },
  "first page only": { http: "GET /list?page=1" },
};
const scopes = { "no users": undefined, everyone: "shared", account: "user", login: "session" };

/** The keys of the system file. Each `expect` tests the whole effect of its call. */
export function systemKeys(shape: Shape): object {
  const { id, quirk, owner, gone } = shape;
  const named = id === "key" ? "key" : quirk === "journey" ? "create" : "value.id";
  const operation = (f: string, expect: string, more: object = {}) => ({
    args: {
      ...(!/remove|close/.test(f) && { ref: f === "drop" ? { from: "add.ref" } : "unique" }),
      ...(f !== "create" && named === "value.id" && { id: { from: "create.result" } }),
    },
    http: `POST /${f}${f === "create" ? "" : `/\${${named}}`}`,
    body: { key: "${key}", ref: "${value.ref}" },
    ambiguousOk: shape.hidesFailures,
    rejected: "${body.rejection}",
    value: f === "create" ? "${body.id}" : "${body.stamp}",
    eventually: {
      http: `GET /objects/\${${named}}`,
      expect: `\${${expect}}`,
      absent: gone === 404 ? undefined : "${status === 403}",
      scope: shape.statesScope ? scopes[owner] : undefined,
      ignoredAfter: quirk === "ignores" && !/create|remove/.test(f) ? ["remove"] : undefined,
      ...more,
    },
  });
  const has = (cell: string) => `${cell}.ref === value.ref && ${cell}.done`;
  const stamped = (cell: string) =>
    has(cell) + (shape.expects === "result" ? ` && ${cell}.stamp === result` : "");
  const own = "body.items.filter((one) => one.ref === value.ref)";
  const part = quirk === "no part" ? undefined : "${value.ref}";
  const changes = {
    value: {
      replace: operation("replace", stamped("body.main")),
      close: operation("close", "body.main.stamp === 'closed'"),
    },
    fields: {
      left: operation("left", stamped("body.left"), { part: "left" }),
      right: operation("right", stamped("body.right"), { part: "right" }),
    },
    list: {
      add: operation("add", `${own}.length === 1 && ${stamped(`${own}[0]`)}`, {
        part,
        ...(part && { absent: `\${status === ${gone} || ${own}.length === 0}` }),
      }),
      drop: operation("drop", `${own}.length === 0`, { part }),
    },
  }[shape.object];
  const created = shape.expects === "existence" ? "status === 200" : has("body.main");
  const create = operation(
    "create",
    quirk === "wrong guess" ? "body.name === value.ref" : created,
    {
      http: `GET /objects/\${${hasServerIds(shape) ? "result" : id === "key" ? id : "value.ref"}}`,
      inferred: quirk === "inferred" || quirk === "wrong guess",
      find: finds[shape.find],
    },
  );
  const remove = operation("remove", `status === ${gone}`);
  const operations = {
    create: { ...create, idempotent: quirk === "idempotent" },
    ...changes,
    remove: quirk === "unchecked write" ? { ...remove, eventually: undefined } : remove,
  };
  const steps = Object.entries(operations).map(([name, keys]) => ({ name, ...keys }));
  const users = {
    accounts: [{ name: "0" }, { name: "1" }],
    login: { name: "token", http: "POST /login/${user.name}", value: "${body}" },
    loggedOut: shape.turnsAway === "declared" ? "${status === 401}" : undefined,
  };
  return {
    compose: "compose.yaml",
    ...(quirk === "next node" && { tryNextNode: ["^421"] }),
    ...(quirk === "journey" ? { journeys: { life: steps } } : { operations }),
    ...(owner !== "no users" && { users, headers: { token: "${token}" } }),
  };
}
