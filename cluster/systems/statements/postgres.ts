import type { Client, QueryConfig } from "pg";
import { exactNumber, kindOf, type Protocol, parseExactJson, type Send } from "./protocol.ts";

/** By SQLSTATE. Not listed, because a commit may precede them: 40003, class 08, class 57 and class XX. */
const errorKinds = {
  unavailable: /^(25006|55000)/,
  mistake: /^(42|22P02|0A|3[DF])/,
  refused: /^(4000[012]|40P01|2[1-35]|44|55P03|P0)/,
};

const oids = { numbers: [20, 1700], lists: [1016, 1231], json: [114, 3802], texts: 1009 };
/** A `Date` would lose the microseconds. */
const dateOids = [1082, 1114, 1184];

export const postgres: Protocol = {
  library: "pg",
  begin: (level) => [level === null ? "BEGIN" : `BEGIN ISOLATION LEVEL ${level}`],
  async open({ socket, address, tls, onLost, user = "postgres", password = "", database = user }) {
    const { Client, DatabaseError } = await import("pg");
    // An empty string would make the library look for a password in the environment and in ~/.pgpass.
    const login = { user, database, password: () => password };
    const client = new Client({ ...address, ...login, ssl: tls ?? false, stream: () => socket });
    client.on("error", onLost);
    client.on("notice", ({ routine, message }) => {
      // The server then acknowledges a commit that no standby has.
      if (routine === "SyncRepWaitForLSN") onLost(new Error(message));
    });
    keepDigits(client);
    await client.connect().catch((error) => {
      const isMistake = /^(28|3D)/.test(error.code) || /^SASL|support SSL/.test(error.message);
      throw Object.assign(error, { isMistake });
    });
    const send: Send = async ({ text, values }) => {
      try {
        // The simple protocol would run several statements of one text. The library is slow to copy an object.
        const query = text.includes(";") ? ({ text, queryMode: "extended" } as QueryConfig) : text;
        const result = await client.query(query, values as unknown[]);
        if (text !== "COMMIT" || result.command !== "ROLLBACK")
          return { body: result.rows, count: result.rowCount };
        const message = "COMMIT rolled the transaction back";
        return { body: null, error: { code: "40000", message, kind: "refused" } };
      } catch (error) {
        if (!(error instanceof DatabaseError)) throw error;
        const { code = "", message, severity } = error;
        // An expression stands where no parameter can. Poolers use the same code for lost connections.
        const isUnbound = message.startsWith("bind message supplies");
        const kind =
          severity === "FATAL" ? "unknown" : isUnbound ? "mistake" : kindOf(code, errorKinds);
        return { body: null, error: { code, message, kind } };
      }
    };
    return send;
  },
};

function keepDigits(client: Client): void {
  const parseList: (text: string) => unknown = client.getTypeParser(oids.texts as never);
  const exact = (part: unknown): unknown => {
    if (Array.isArray(part)) return part.map(exact);
    return typeof part === "string" ? exactNumber(part) : part;
  };
  for (const oid of oids.numbers) client.setTypeParser(oid, exactNumber);
  for (const oid of oids.lists) client.setTypeParser(oid, (text) => exact(parseList(text)));
  for (const oid of oids.json) client.setTypeParser(oid, parseExactJson);
  for (const oid of dateOids) client.setTypeParser(oid, String);
}
