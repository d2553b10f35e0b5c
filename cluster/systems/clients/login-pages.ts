import { asksForPassword, fieldNames } from "../html-forms.ts";
import type { Visit } from "./redirects.ts";

const usualPath = /\/(log|sign)[-_]?in(\.\w+)?$/i;
/** Such a page may have the login form, and also be where a successful write leads. */
const frontPage = /^$|\/index\.\w+$/;

/** Recognizes the pages to which a system sends clients that have no session. */
export class LoginPages {
  readonly #stated: URL | null;
  readonly #seen = new Set<string>();
  readonly #forms = new Set<string>();

  constructor(stated: string | null) {
    this.#stated = stated === null ? null : new URL(stated, "http://system.invalid");
  }

  /** Notes a path at which a login found or sent its form. */
  learn(path: string, form?: string): void {
    this.#seen.add(bare(path));
    if (form !== undefined) this.#forms.add(fieldNames(form));
  }

  /** Whether the response looks like the login form, at whatever path. */
  resembles({ outcome }: Visit): boolean {
    if (outcome.kind !== "answer" || this.#forms.size === 0) return false;
    return asksForPassword(outcome.text) && this.#forms.has(fieldNames(outcome.text));
  }

  has({ pathname, searchParams }: URL): boolean {
    const path = bare(pathname);
    if (this.#stated === null)
      return usualPath.test(path) || (this.#seen.has(path) && !frontPage.test(path));
    const query = [...this.#stated.searchParams];
    return (
      path === bare(this.#stated.pathname) &&
      query.every(([name, value]) => searchParams.get(name) === value)
    );
  }

  /** Whether redirects led to the login page. */
  isEndOf({ outcome, url, next }: Visit): boolean {
    if (next !== null) return this.has(next);
    if (url === null || outcome.kind !== "answer" || !outcome.headers.location) return false;
    return this.has(url) || (this.#seen.has(bare(url.pathname)) && asksForPassword(outcome.text));
  }
}

function bare(path: string): string {
  return path.replace(/\/?([;?].*)?$/, "");
}
