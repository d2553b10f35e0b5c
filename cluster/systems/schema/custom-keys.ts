import {
  boolean,
  integer,
  key,
  mapping,
  matching,
  when,
} from "../../../workloads/src/yaml/schema.ts";

const from = matching(
  "an operation and one of its values, such as create.id or create.result.id",
  "^[^.]+(\\.[^.]+)+$",
);

const argument = when(
  { type: "object" },
  mapping(
    "a mapping with from",
    {
      from: key(
        from,
        "An argument or the result of an earlier acknowledged operation. It can be an operation of the built-in model, as in `write.value`. Whitewater skips operations in which the value is missing or null.",
      ),
      anyUser: key(
        boolean,
        "With `users`: whether the value may come from another user's operation.",
        false,
      ),
    },
    "from",
  ),
  {
    title: "a range such as 1..100, a list of choices, unique, process or { from: OPERATION.NAME }",
    anyOf: [
      { type: ["number", "boolean"] },
      { type: "array", minItems: 1 },
      { type: "string", pattern: "^(unique|process|-?\\d{1,15}\\.\\.-?\\d{1,15})$" },
    ],
  },
);

/** The keys that only an operation outside the built-in model has. */
export const customKeys = {
  args: key(
    { title: "a mapping of arguments", type: "object", additionalProperties: argument },
    "For a custom operation: its arguments, which requests and client programs receive in `value`.",
  ),
  readOnly: key(
    boolean,
    "For a custom operation: whether it leaves the data unchanged. Default: `false`, but `true` with `final` and for the names `get`, `read`, `read-tail`, `stat`, `sync-get`, `watch`, `move-session` and `drop-session`.",
  ),
  final: key(
    boolean,
    "For a custom operation: whether it is one of the final reads. Whitewater retries it until it is served. It is sent once for each acknowledged operation that can supply its `from` argument. Without `from`, it is sent once for each key, or only once if it has no key.",
    false,
  ),
  key: key(
    boolean,
    "For a custom operation: whether it has a key. Default: `true` if its expressions use `key`, or if a client program runs it.",
  ),
  weight: key(
    integer(0, 1_000_000),
    "For a custom operation: its relative frequency in the default run. The operations of a built-in model have a total weight of about 100.",
    1,
  ),
  ambiguousOk: key(
    boolean,
    "For a custom write: whether `ok` can also be true for a failed request, as when a form redirects to the same page after a success and after an error. If an acknowledged write then has no effect, `eventually` and `explore` give `unknown` instead of `invalid`.",
    false,
  ),
  idempotent: key(
    boolean,
    "For a custom write: whether clients repeat it after an unknown outcome, and sometimes send it twice at once.",
    false,
  ),
} as const;
