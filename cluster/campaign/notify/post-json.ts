import { setTimeout as sleep } from "node:timers/promises";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";

const timeoutMs = scaled(10_000);
const redirectsMax = 5;

/**
 * Posts a value, and retries after each of `waitsMs` on no response, 429 or 5xx. Throws an error that gives a short reason and
 * omits the address.
 */
export async function postJson(
  address: URL,
  value: unknown,
  { signal, waitsMs = [1000, 5000] }: { signal: AbortSignal; waitsMs?: readonly number[] },
): Promise<void> {
  for (const waitMs of [...waitsMs, null]) {
    const { failure, isFinal } = await post(address, value, signal);
    if (failure === null) return;
    if (isFinal || waitMs === null || signal.aborted) throw new Error(failure);
    await sleep(waitMs, undefined, { signal }).catch(() => undefined);
  }
}

async function post(
  address: URL,
  value: unknown,
  signal: AbortSignal,
): Promise<{ readonly failure: string | null; readonly isFinal: boolean }> {
  try {
    const limit = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
    const { ok, status } = await send(address, JSON.stringify(value), limit);
    if (status >= 300 && status < 400) {
      const failure = `the server redirected with status ${status}; use the final URL`;
      return { failure, isFinal: true };
    }
    const isFinal = status < 500 && status !== 429;
    return { failure: ok ? null : `the server responded with status ${status}`, isFinal };
  } catch (error) {
    // Some error messages contain the address.
    const { name, cause } = error as Error;
    const code = (cause as { readonly code?: string } | undefined)?.code ?? name;
    return { failure: `no response (${code})${proxyAdvice(address)}`, isFinal: false };
  }
}

/** Follows only 307 and 308. After other redirects, `fetch` would send a GET without the body. */
async function send(address: URL, body: string, signal: AbortSignal): Promise<Response> {
  let { url, authorization } = withoutLogin(address);
  for (let redirects = 0; ; redirects++) {
    const headers = { "content-type": "application/json", ...authorization };
    const options = { method: "POST", headers, body, signal, redirect: "manual" } as const;
    const response = await fetch(url, options);
    await response.body?.cancel();
    const location = response.headers.get("location");
    const keepsBody = response.status === 307 || response.status === 308;
    if (!keepsBody || location === null || redirects === redirectsMax) return response;
    const next = new URL(location, url);
    if (!/^https?:$/.test(next.protocol)) return response;
    if (next.origin !== url.origin) authorization = {};
    url = next;
  }
}

function proxyAdvice({ protocol }: URL): string {
  const name = protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
  if (!process.env[name] && !process.env[name.toLowerCase()]) return "";
  return `; Node.js uses ${name} only with NODE_USE_ENV_PROXY=1`;
}

/** `fetch` rejects URLs that contain credentials. */
function withoutLogin(address: URL): {
  readonly url: URL;
  readonly authorization: Readonly<Record<string, string>>;
} {
  const url = new URL(address);
  const { username, password } = url;
  if (username === "" && password === "") return { url, authorization: {} };
  url.username = "";
  url.password = "";
  const login = [username, password].map(decodeURIComponent).join(":");
  const encoded = Buffer.from(login).toString("base64");
  return { url, authorization: { authorization: `Basic ${encoded}` } };
}
