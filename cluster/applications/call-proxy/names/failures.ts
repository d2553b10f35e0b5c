import type { CallFailure } from "../../../interfaces/named-calls.ts";

type Kinds = Readonly<Partial<Record<CallFailure["kind"], readonly (string | number)[]>>>;

/** PostgreSQL's SQLSTATEs as strings, and the error numbers of MySQL and MariaDB. */
const sqlKinds: Kinds = {
  "unique violation": ["23505", 1022, 1062, 1169, 1586],
  "foreign key violation": ["23503", 1216, 1217, 1451, 1452],
  "not-null violation": ["23502", 1048, 1364],
  "check violation": ["23514", 3819, 4025],
  deadlock: ["40P01", 1213],
  "serialization failure": ["40001", 1020],
  "lock timeout": ["55P03", 1205, 3572],
  "statement timeout": ["57014", 3024, 1969],
  "aborted transaction": ["25P02"],
};

const mongoKinds: Kinds = {
  "unique violation": [11000],
  "check violation": [121],
  "write conflict": [112],
  "lock timeout": [24],
  "statement timeout": [50],
  "aborted transaction": [251],
};

export function nameSqlFailure(code: string | number | undefined): CallFailure {
  return nameFailure(sqlKinds, code);
}

export function nameMongoFailure(code: unknown): CallFailure {
  return nameFailure(mongoKinds, typeof code === "number" ? code : undefined);
}

/** A script can fail with any text, so only a first word in capitals is taken for a code. */
export function nameRedisFailure(message = ""): CallFailure {
  return nameFailure({}, /^[A-Z]{1,32}(?= |$)/.exec(message)?.[0]);
}

/** Uses only the code, because the message of an error may quote a value. */
function nameFailure(kinds: Kinds, code: string | number | undefined): CallFailure {
  if (code === undefined) return { kind: "error", text: "error" };
  const known = Object.keys(kinds) as CallFailure["kind"][];
  const kind = known.find((one) => kinds[one]?.includes(code)) ?? "error";
  return { kind, text: `${kind} (${code})` };
}
