import { key, listOf, mapping, oneOf, text } from "../../../workloads/src/yaml/schema.ts";
import { defaultProtocol, protocolNames } from "../statements/protocol.ts";

export const connectionSchema = mapping("a mapping with keys such as protocol and user", {
  protocol: key(oneOf(protocolNames), "The protocol. Required for `sql`.", defaultProtocol),
  user: key(text, "The user. Default: `postgres` for PostgreSQL, and `root` for MySQL."),
  password: key(text, "The password, such as `${secret.DB_PASSWORD}`. Default: none."),
  database: key(
    { title: "a name or a number", type: ["string", "integer"] },
    "The database. Default: for PostgreSQL, the name of the user.",
  ),
  setup: key(
    listOf("a list of statements", text),
    "Statements to send once before the first operation, such as `CREATE TABLE IF NOT EXISTS`. Each goes to the first node that accepts it, and may be repeated.",
  ),
  init: key(
    listOf("a list of statements", text),
    "Statements or commands to send on each new connection, such as `SET lock_timeout = 500`.",
  ),
});
