import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Test } from "tap";

/** A server for tests. `seen` has each statement, after the number of its connection. */
export type ScriptedServer = { readonly port: number; readonly seen: string[] };

/** Splits one message off the front of the bytes. Null if it is incomplete. */
type Split = (bytes: Buffer) => readonly [message: Buffer, rest: Buffer] | null;

async function serve(
  t: Test,
  split: Split,
  accept: (socket: Socket, note: (text: string) => void) => (message: Buffer) => void,
): Promise<ScriptedServer> {
  const [seen, sockets]: [string[], Socket[]] = [[], []];
  const server = createServer((socket) => {
    const number = sockets.push(socket);
    const receive = accept(socket, (text) => seen.push(`${number} ${text}`));
    let pending: Buffer = Buffer.alloc(0);
    socket.on("error", () => undefined);
    socket.on("data", (chunk: Buffer) => {
      pending = Buffer.concat([pending, chunk]);
      for (let parts = split(pending); parts !== null; parts = split(pending)) {
        pending = parts[1];
        receive(parts[0]);
      }
    });
  }).listen(0, "127.0.0.1");
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  await once(server, "listening");
  return { port: (server.address() as AddressInfo).port, seen };
}

/** `reply` returns the raw reply to a command, or null for none. No word may contain a line break. */
export function scriptedRedis(
  t: Test,
  reply: (command: string, socket: Socket) => string | null,
): Promise<ScriptedServer> {
  const split: Split = (bytes) => {
    const count = Number.parseInt(bytes.toString().slice(1), 10);
    const [whole] = new RegExp(`^(.*\r\n){${1 + 2 * count}}`).exec(bytes.toString()) ?? [];
    return whole ? [bytes.subarray(0, whole.length), bytes.subarray(whole.length)] : null;
  };
  return serve(t, split, (socket, note) => (message) => {
    const lines = message.toString().split("\r\n");
    const command = lines.filter((_, at) => at > 0 && at % 2 === 0).join(" ");
    note(command);
    const text = reply(command, socket);
    if (text !== null) socket.write(`${text}\r\n`);
  });
}

function frame(type: string, body: string): Buffer {
  const head = Buffer.from(`${type}....`);
  head.writeInt32BE(4 + body.length, 1);
  return Buffer.concat([head, Buffer.from(body, "latin1")]);
}

/** The messages with which PostgreSQL ends a statement. */
export const said = {
  done: (tag: string): Buffer => frame("C", `${tag}\0`),
  error: (code: string, severity = "ERROR"): Buffer =>
    frame("E", `S${severity}\0C${code}\0Mno\0\0`),
  notice: (routine: string): Buffer => frame("N", `SWARNING\0Mcanceled\0R${routine}\0\0`),
};

/** `reply` returns the messages for a statement, null for none, or undefined for a success with one changed row. */
export function scriptedPostgres(
  t: Test,
  reply: (statement: string, socket: Socket) => readonly Buffer[] | null | undefined,
): Promise<ScriptedServer> {
  const split: Split = (bytes) => {
    // Only the first message has no type.
    const start = bytes[0] === 0 ? 0 : 1;
    const end = bytes.length < 5 ? Infinity : start + bytes.readInt32BE(start);
    return bytes.length < end ? null : [bytes.subarray(0, end), bytes.subarray(end)];
  };
  return serve(t, split, (socket, note) => {
    let statement = "";
    const ready = frame("Z", "I");
    return (message) => {
      const type = message.toString("latin1", 0, 1);
      if (type === "\0") socket.write(Buffer.concat([frame("R", "\0\0\0\0"), ready]));
      if (type === "Q" || type === "P")
        statement = message.toString("latin1", 5).split("\0").find(Boolean) ?? "";
      if (type !== "Q" && type !== "S") return;
      note(statement);
      const messages = reply(statement, socket);
      if (messages === null) return;
      socket.write(Buffer.concat([...(messages ?? [said.done("UPDATE 1")]), ready]));
    };
  });
}
