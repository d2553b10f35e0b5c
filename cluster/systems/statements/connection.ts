import { InputError } from "../../interfaces/errors.ts";
import type { Converter } from "../converter.ts";
import type { SystemConfig } from "../system-config.ts";
import type { SystemFile } from "../system-file.ts";
import { secrets } from "../system-secrets.ts";
import { writtenStatements } from "../written-requests.ts";
import { compileStatement } from "./compile-statement.ts";
import { type ConnectionSettings, type Credentials, defaultProtocol } from "./protocol.ts";
import { protocols } from "./protocols.ts";

/** Undefined if no request needs it. */
export function convertConnection(
  written: SystemConfig,
  convert: Converter,
  noEffect: readonly RegExp[],
): ConnectionSettings | undefined {
  if (writtenStatements(written).length === 0) return undefined;
  const {
    protocol = defaultProtocol,
    init: _init,
    setup: _setup,
    ...login
  } = written.connection ?? {};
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
