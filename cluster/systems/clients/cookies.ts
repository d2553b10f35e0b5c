import { unescape as decode } from "node:querystring";
import type { CookieJar as Jar } from "tough-cookie";
import { addSecret, secretLengthMin } from "../../interfaces/secrets/secrets.ts";
import type { TextRequest } from "./exchange-text.ts";
import type { Answer } from "./http-messages.ts";

/** The cookies of one session. */
export type Cookies = {
  addTo(request: TextRequest): TextRequest;
  /** Keeps the cookies of a response, and hides their values from then on. */
  takeFrom(answer: Answer, path: string): void;
  /** The `cookies` object of templates. */
  byName(): Record<string, string>;
  copy(): Promise<Cookies>;
};

/** Clients reach the nodes at other addresses than browsers do, so the jar takes the whole system for one secure site. */
const site = "https://system.invalid";

let library: Promise<typeof import("tough-cookie")> | undefined;

export async function createCookies(original?: Jar): Promise<Cookies> {
  // Its list of public suffixes would slow the start of every command.
  library ??= import("tough-cookie");
  const { Cookie, CookieJar } = await library;
  const jar = original?.cloneSync() ?? new CookieJar();
  return {
    copy: () => createCookies(jar),
    addTo(request) {
      const all = [request.headers["cookie"], jar.getCookieStringSync(site + request.path)];
      const cookie = all.filter(Boolean).join("; ");
      return cookie === "" ? request : { ...request, headers: { ...request.headers, cookie } };
    },
    takeFrom({ headers }, path) {
      for (const cookie of (headers["set-cookie"] ?? []).flatMap(
        (line) => Cookie.parse(line) ?? [],
      )) {
        cookie.domain = null;
        jar.setCookieSync(cookie, site + path, { ignoreError: true });
        if (cookie.value.length < secretLengthMin) continue;
        for (const form of new Set([cookie.value, plainValue(cookie.value)])) addSecret(form);
      }
    },
    byName() {
      const all = jar.getCookiesSync(site, { allPaths: true });
      return Object.fromEntries(all.map(({ key, value }) => [key, plainValue(value)]));
    },
  };
}

function plainValue(value: string): string {
  return decode(value.replace(/^"(.*)"$/, "$1"));
}
