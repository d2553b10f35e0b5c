/** The store's part of a node's API: `GET|PUT /kv/KEY` and `POST /kv/KEY/append`. */
import type { Request, Response } from "../../../interfaces/node-env.ts";
import { type Fields, fieldsOf, isCount } from "../body-fields.ts";
import type { Stored } from "../clients/conditional-put.ts";
import { placeOf } from "../key-path.ts";
import type { Reply } from "./machine-rules.ts";
import type { Command } from "./state-machine.ts";

export type BadRequest = { readonly f: "bad"; readonly expected: string };

export type StoreCall = Command | { readonly f: "get"; readonly key: string } | BadRequest;

/** Returns null for another method or path. Never throws: an invalid request is `bad`, with what was expected. */
export function parseStoreCall({ method, path, body }: Request): StoreCall | null {
  const { key, action } = placeOf(path);
  if (key === null) return null;
  const fields = fieldsOf(body);
  if (action === undefined && method === "GET") return { f: "get", key };
  if (action === undefined && method === "PUT") return parsePut(key, fields);
  if (action === "append" && method === "POST") return parseAppend(key, fields);
  return null;
}

function parsePut(key: string, { value, version }: Fields): StoreCall {
  if (typeof value === "string" && isCount(version)) return { f: "put", key, value, version };
  return { f: "bad", expected: '{"value":string,"version":integer >= 0}' };
}

function parseAppend(key: string, { text, client, sequence, epoch = 0 }: Fields): StoreCall {
  const isNamed = typeof client === "string" && isCount(sequence) && isCount(epoch);
  if (typeof text === "string" && isNamed) {
    return { f: "append", key, text, client, sequence, epoch };
  }
  const counts = '"sequence":integer >= 0,"epoch"?:integer >= 0';
  return { f: "bad", expected: `{"text":string,"client":string,${counts}}` };
}

export function answerGet(stored: Stored | null): Response {
  if (stored === null) return { status: 404, body: { error: "ErrNoKey" } };
  return { status: 200, body: { value: stored.value, version: stored.version } };
}

/** Builds the response to a put or an append. */
export function answerReply(reply: Reply): Response {
  if (reply.kind === "ok") return { status: 200, body: { version: reply.version } };
  if (reply.kind === "expired") {
    return { status: 409, body: { error: "ErrSession", epoch: reply.epoch } };
  }
  const { error, version } = reply;
  return { status: error === "ErrNoKey" ? 404 : 409, body: { error, version } };
}
