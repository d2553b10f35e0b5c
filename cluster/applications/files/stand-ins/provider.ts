// A stand-in is a mock of an outside service, such as a payment provider. Its ledger counts the effects of each route by their
// `value`, so that the checks can find a charge that is missing or repeated.
import { messageOf } from "porcupine-ts/internal";
import type { Failure, TrapState } from "../../../interfaces/calls.ts";
import { markPattern } from "../../../interfaces/named-calls.ts";
import {
  effectName,
  type Ledger,
  type StandInControl,
  type StandInRoute,
  standInNames,
} from "../../../interfaces/stand-ins.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import {
  compileNested,
  compileTemplate,
  type Template,
} from "../../../systems/compile-template.ts";

export type ProviderRequest = {
  /** The address of the caller. */
  readonly source: string;
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
};

type Response = {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
};

type Route = StandInRoute & {
  readonly name: string;
  readonly fill: Template;
  readonly counts: Map<string, number>;
  /** By idempotency key. */
  readonly responses: Map<string, Response>;
};

/** The behaviour of a stand-in: its routes, the effects of its requests, and its faults. */
export class Provider implements StandInControl {
  readonly #routes: readonly Route[];
  readonly #log: (line: string) => void;
  /** The latest fault on each caller. Its count outlasts the heal. */
  readonly #faults = new Map<string, { failure: Failure | null; caught: number }>();
  #number = 0;
  #problem: string | undefined;

  constructor(routes: Readonly<Record<string, StandInRoute>>, log: (line: string) => void) {
    this.#log = log;
    this.#routes = Object.entries(routes).map(([name, route]) => {
      const { value = null, headers = {}, body = {} } = route;
      const fill = compileNested({ value, headers, body }, (text) =>
        compileTemplate(text, standInNames),
      );
      return { ...route, name, fill, counts: new Map(), responses: new Map() };
    });
  }

  respond(request: ProviderRequest): Response {
    const fault = this.#faults.get(request.source);
    if (!fault?.failure) return this.#serve(request);
    const { status, afterEffect } = fault.failure;
    if (afterEffect) this.#serve(request);
    fault.caught += 1;
    const moment = afterEffect ? "after" : "before";
    this.#log(`${labelOf(request)}: responding with ${status} ${moment} the effect`);
    const headers = status === 500 ? {} : { "retry-after": "1" };
    return responseOf(status, { error: { message: "injected fault" } }, headers);
  }

  setFailure({ sources, failure }: { sources: readonly string[]; failure: Failure | null }): void {
    for (const source of sources) {
      const before = this.#faults.get(source);
      const isNew = failure !== null && !before?.failure;
      this.#faults.set(source, { failure, caught: isNew ? 0 : (before?.caught ?? 0) });
    }
  }

  probe({ sources }: { sources: readonly string[] }): TrapState {
    const faults = sources.flatMap((source) => this.#faults.get(source) ?? []);
    const caught = faults.reduce((sum, fault) => sum + fault.caught, 0);
    return { isSet: faults.some(({ failure }) => failure !== null), caught, abandoned: 0 };
  }

  ledger(): Ledger {
    const effects = Object.fromEntries(this.#routes.map(({ name, counts }) => [name, [...counts]]));
    return { effects, problem: this.#problem };
  }

  #serve(request: ProviderRequest): Response {
    for (const route of this.#routes) {
      try {
        const params = match(route.http, request);
        if (params !== null) return this.#apply(route, request, params);
      } catch (error) {
        return this.#refuse(
          400,
          `${labelOf(request)} does not fit ${route.name}: ${messageOf(error)}`,
        );
      }
    }
    return this.#refuse(404, `${labelOf(request)} matches no route`);
  }

  #apply(route: Route, request: ProviderRequest, params: object): Response {
    const { headers, url } = request;
    const { name, idempotencyHeader = "", status = 200, counts, responses } = route;
    const key = String(headers[idempotencyHeader.toLowerCase()] ?? "");
    const query = fieldsIn(url.replace(/^[^?]*/, ""));
    const values = { body: bodyOf(request), headers, params, query, number: ++this.#number };
    const filled = route.fill(values) as Pick<StandInRoute, "value" | "headers" | "body">;
    const [value, earlier] = [effectName(filled.value), responses.get(key)];
    if (route.value !== undefined && value === null) throw new Error("`value` found nothing");
    if (earlier !== undefined) {
      this.#log(`${name} ${value}: no effect, because its ${idempotencyHeader} ${key} is known`);
      return earlier;
    }
    const response = responseOf(status, filled.body, filled.headers);
    if (key !== "") responses.set(key, response);
    // Without a `value`, only the numbers of a trial's unique values name the effect. The rest of a request may be secret.
    const effect =
      value ?? [...new Set(`${url} ${request.text}`.match(markPattern))].sort().join(" ");
    counts.set(effect, (counts.get(effect) ?? 0) + 1);
    if (value === null) return response;
    const withKey = idempotencyHeader && `, with ${idempotencyHeader}: ${key || "none"}`;
    this.#log(`${name} ${value}: effect number ${counts.get(value)}${withKey}`);
    return response;
  }

  #refuse(status: number, message: string): Response {
    this.#problem ??= message;
    this.#log(message);
    return responseOf(status, { error: { message } });
  }
}

/** Without the query, which may hold a key. */
function labelOf({ method, url }: ProviderRequest): string {
  return `${method} ${url.split("?", 1)[0]}`;
}

/** The values of the `{name}` segments, or null if the request is for another route. */
function match(http: string, request: ProviderRequest): Record<string, string> | null {
  const segmentsOf = (text: string): string[] => text.split("/").filter(Boolean);
  const [wanted, given] = [segmentsOf(http), segmentsOf(labelOf(request))];
  const params: Record<string, string> = {};
  for (const [at, segment] of given.entries()) {
    const name = /^\{(\w+)\}$/.exec(wanted[at] ?? "")?.[1];
    if (name !== undefined) params[name] = decodeURIComponent(segment);
    else if (segment !== wanted[at]) return null;
  }
  return wanted.length === given.length ? params : null;
}

function fieldsIn(encoded: string): Record<string, string> {
  return Object.fromEntries(new URLSearchParams(encoded));
}

/** Many clients send JSON without its content type, or with that of a form. */
function bodyOf({ headers, text }: ProviderRequest): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return String(headers["content-type"]).includes("form-urlencoded") ? fieldsIn(text) : text;
  }
}

function responseOf(
  status: number,
  body: unknown,
  headers: Readonly<Record<string, unknown>> = {},
): Response {
  const isText = typeof body === "string";
  // This throws for a value that HTTP does not allow.
  const all = new Headers(mapValues(headers, (value) => String(value)));
  if (!all.has("content-type")) all.set("content-type", isText ? "text/plain" : "application/json");
  return { status, headers: Object.fromEntries(all), text: isText ? body : JSON.stringify(body) };
}
