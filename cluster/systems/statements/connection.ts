import { key, mapping, oneOf, type Schema, sentence } from "../../../workloads/src/yaml/schema.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { Converter } from "../converter.ts";
import type { SystemConfig } from "../system-config.ts";
import type { SystemFile } from "../system-file.ts";
import { secrets } from "../system-secrets.ts";
import { writtenStatements } from "../written-requests.ts";
import { compileStatement } from "./compile-statement.ts";
import { type ConnectionSettings, type Credentials, protocolNames } from "./protocol.ts";
import { protocols } from "./protocols.ts";

export const connectionSchema: Schema = mapping("a mapping with keys such as protocol and user", {
  protocol: key(oneOf(protocolNames), "The protocol. Required for `sql`.", "redis"),
  user: key(sentence, "The user. Default: `postgres` for PostgreSQL, and `root` for MySQL."),
  password: key(sentence, "The password, such as `${secret.DB_PASSWORD}`. Default: none."),
  database: key(
    { title: "a name or a number", type: ["string", "integer"] },
    "The database. Default: for PostgreSQL, the name of the user.",
  ),
  setup: key(
    { title: "a list of statements", type: "array", items: sentence },
    "Statements to send once before the first operation, such as `CREATE TABLE IF NOT EXISTS`. Each goes to the first node that accepts it, and may be repeated.",
  ),
  init: key(
    { title: "a list of statements", type: "array", items: sentence },
    "Statements or commands to send on each new connection, such as `SET lock_timeout = 500`.",
  ),
});

/** Undefined if no request needs it. */
export function convertConnection(
  written: SystemConfig,
  convert: Converter,
  noEffect: readonly RegExp[],
): ConnectionSettings | undefined {
  if (writtenStatements(written).length === 0) return undefined;
  const { protocol = "redis", init: _init, setup: _setup, ...login } = written.connection ?? {};
  const texts = convert.texts(login, ["secret"], ["connection"]);
  const values = { secret: secrets };
  const statementsOf = (list: "init" | "setup") => {
    const statements = (written.connection?.[list] ?? []).map((source, at) =>
      compileStatement(source, ["secret"], ["connection", list, at], convert),
    );
    return () => statements.map(({ fill }) => fill(values).statement);
  };
  const filled = (name: keyof Credentials) => texts[name] && String(texts[name](values));
  return {
    protocol,
    noEffect,
    credentials: () => ({
      user: filled("user"),
      password: filled("password"),
      database: filled("database"),
    }),
    init: statementsOf("init"),
    setup: statementsOf("setup"),
  };
}

/** Not a rule of the file, because a stored run must open without the library. */
export function requireLibrary({ connection, placeOf }: SystemFile): void {
  if (!connection) return;
  const { library } = protocols[connection.protocol];
  try {
    import.meta.resolve(library);
  } catch {
    const problem = `the protocol ${connection.protocol} needs a package that is not installed`;
    throw new InputError(`${placeOf(["operations"])}: ${problem}. Run \`npm install ${library}\``);
  }
}
