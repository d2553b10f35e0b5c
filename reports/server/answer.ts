import type { ServerResponse } from "node:http";
import type { ManyPage } from "../html/render-many.ts";
import { commonHeaders, inertPolicy, ownPagePolicy } from "./headers.ts";

/** HEAD requests need no special handling, because Node omits the body. */
export function answerText(response: ServerResponse, status: number, text: string): void {
  answer(response, status, `${text}\n`, {
    "Content-Type": "text/plain; charset=utf-8",
    "Content-Security-Policy": inertPolicy,
    ...(status === 405 ? { Allow: "GET, HEAD" } : {}),
  });
}

export function answerJson(response: ServerResponse, value: unknown): void {
  answer(response, 200, `${JSON.stringify(value)}\n`, {
    "Content-Type": "application/json; charset=utf-8",
    "Content-Security-Policy": inertPolicy,
  });
}

export function answerPage(response: ServerResponse, { html, scriptHashes }: ManyPage): void {
  answer(response, 200, html, {
    "Content-Type": "text/html; charset=utf-8",
    "Content-Security-Policy": ownPagePolicy(scriptHashes),
  });
}

function answer(
  response: ServerResponse,
  status: number,
  body: string,
  headers: Readonly<Record<string, string>>,
): void {
  const length = String(Buffer.byteLength(body));
  response.writeHead(status, { ...commonHeaders, ...headers, "Content-Length": length });
  response.end(body);
}
