import type { Connection, FieldPacket, QueryError, QueryResult } from "mysql2";
import {
  exactNumber,
  kindOf,
  type Protocol,
  parseExactJson,
  type Reply,
  type Statement,
} from "./protocol.ts";

/**
 * By error number. Galera reports a conflict as 1213, Group Replication as 3101 and TiDB as 9007. Not listed, because a commit
 * may precede them: 1180 (an error during the commit), 1317 (interrupted) and 1053 (shutdown).
 */
const errorKinds = {
  unavailable: /^(1047|1290|1836)$/,
  mistake: /^(1046|1052|1054|1064|1136|114[236]|1305|1364|1366|3140|3141)$/,
  refused: /^(1020|1048|1062|1205|1213|1264|1406|145[12]|1690|1792|3101|3572|3819|4025|9007)$/,
};
const loginErrors = [1044, 1045, 1049, 1130, 1698];
const columnTypes = { json: 245, decimal: 246 };

const tablesWithoutRollback = `SELECT 1 FROM information_schema.tables JOIN information_schema.engines USING (engine)
  WHERE transactions = 'NO' AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') LIMIT 1`;

export const mysql: Protocol = {
  library: "mysql2",
  begin: (level) => [
    ...(level === null ? [] : [`SET TRANSACTION ISOLATION LEVEL ${level}`]),
    "START TRANSACTION",
  ],
  async open({ socket, address, tls, onLost, user = "root", password = "", database = "" }) {
    const { createConnection } = await import("mysql2");
    const { ca, cert, key, servername = "" } = tls ?? {};
    const connection = createConnection({
      stream: socket.connect(address),
      // The library verifies the certificate against `host`.
      ...(tls && { host: servername, ssl: { ca, cert, key, verifyIdentity: true } as object }),
      ...{ user, password, database, connectTimeout: 0, flags: ["-LOCAL_FILES"] },
      // Without `tls`, a password is as unprotected as in HTTP. MySQL 8 then needs this for its default login.
      allowPublicKeyRetrieval: tls === null,
      ...{ supportBigNumbers: true, dateStrings: true, jsonStrings: true },
    });
    await new Promise((resolve, reject) => {
      connection.once("connect", resolve).once("error", (error) => {
        reject(Object.assign(error, { isMistake: loginErrors.includes(error.errno) }));
      });
    });
    connection.on("error", (error) => setImmediate(onLost, error));
    // A failed statement keeps its first rows in such a table, as in one of MyISAM.
    const { count } = await send(connection, { text: tablesWithoutRollback, values: [] });
    if (!count) return (statement) => send(connection, statement);
    return async (statement) => ({ ...(await send(connection, statement)), cannotRollBack: true });
  },
};

function send(connection: Connection, { text, values }: Statement): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const settle = (error: QueryError | null, result: QueryResult, fields: FieldPacket[]) => {
      if (error?.sqlState === undefined && error) return reject(error);
      if (error === null) return resolve(Promise.try(replyOf, result, fields));
      const code = String(error.errno);
      const kind = kindOf(code, errorKinds);
      resolve({ body: null, error: { code, message: error.message, kind } });
    };
    // Only `execute` binds parameters, but the server cannot prepare every statement.
    if (values.length === 0) connection.query(text, settle);
    else connection.execute(text, values.map(parameterOf), settle);
  });
}

function parameterOf(value: unknown): string {
  return typeof value === "object" && value !== null ? JSON.stringify(value) : (value as string);
}

function replyOf(result: QueryResult, fields: FieldPacket[]): Reply {
  if (!Array.isArray(result)) return { body: [], count: result.affectedRows };
  // A procedure returns a list of results.
  if (Array.isArray(fields[0])) return replyOf(result[0] as QueryResult, fields[0]);
  for (const { name, columnType, extendedFormat } of fields) {
    const isJson = columnType === columnTypes.json || extendedFormat === "json";
    if (!isJson && columnType !== columnTypes.decimal) continue;
    for (const row of result as Record<string, unknown>[]) {
      const text = row[name];
      if (typeof text === "string") row[name] = isJson ? parseExactJson(text) : exactNumber(text);
    }
  }
  return { body: result, count: result.length };
}
