import type { CheckResult, Op } from "porcupine-ts";
import { nemesisLine, newLine } from "../../../../workloads/src/clients/recorder.ts";
import type { Completion, Invocation } from "../../../interfaces/system.ts";
import type { SystemFile } from "../../system-file.ts";
import { connectLookups, type LookupRun } from "../open-lookups.ts";
import { probeQuickly } from "../web-application.ts";
import { type GeneratedApplication, type Order, writeOf } from "./application.ts";
import { hasServerIds, type Shape, type Step } from "./scenarios.ts";
import { canEndIn } from "./truth.ts";

type Sent = Order & { readonly start: number; end?: Op };

export type Played = {
  readonly result: CheckResult;
  readonly ops: readonly Op[];
  readonly sent: readonly Sent[];
  /** The objects that a lookup can reach, and that no legal execution leaves in their final state. */
  readonly exposed: readonly string[];
  /** Whether a user with an unusable token was never served again. */
  readonly isLockedOut: boolean;
};

const plain: Step = { action: "create", target: 0, user: 0, outcome: "ok", event: "" };
const changes = { value: ["replace", "close"], fields: ["left", "right"], list: ["add", "drop"] };
const attemptsMax = 6;

/** Sends a script through the real clients and lookups, and checks the history. */
export class Player {
  readonly #shape: Shape;
  readonly #application: GeneratedApplication;
  readonly #run: LookupRun;
  readonly #sent: Sent[] = [];
  #isLockedOut = false;

  constructor(shape: Shape, system: SystemFile, application: GeneratedApplication) {
    this.#shape = shape;
    this.#application = application;
    this.#run = connectLookups(system, 1);
  }

  async play(script: readonly Step[]): Promise<Played> {
    const run = this.#run;
    // No step touches the first object, so that the check always has something to examine.
    for (const target of [2, 0]) await this.#complete(this.#invoke({ ...plain, target } as Step));
    await run.poll(true);
    run.record(nemesisLine("warm-up", {} as never));
    const open: Sent[] = [];
    for (const [at, step] of script.entries()) {
      await this.#disturb(step);
      open.unshift(this.#invoke(step));
      if (step.event === "overtaken" && at < script.length - 1) continue;
      for (const one of open.splice(0)) {
        const { type } = await this.#complete(one);
        if (type === "info" && one.call.callId) await this.#complete(this.#invoke(plain, one.call));
      }
    }
    for (const store of this.#application.late) store();
    // The last fault may have taken the system down for good.
    const { event, outcome } = script.at(-1) as Step;
    this.#application.isDown = event === "fault" && outcome === "failed";
    if (event === "bad token" && outcome === "failed" && this.#shape.owner !== "no users") {
      this.#application.sessions.clear();
      this.#application.forgetsLogins = true;
    }
    await run.poll(true);
    const exposed = this.#exposed();
    await probeQuickly(run);
    return {
      result: run.drain(),
      ops: run.ops,
      sent: this.#sent,
      exposed,
      isLockedOut: this.#isLockedOut,
    };
  }

  async #disturb({ event, user, target }: Step): Promise<void> {
    if (event === "" || event === "overtaken") return;
    this.#run.record(nemesisLine("heal", { id: "kill" }));
    if (event === "fault" || this.#shape.owner === "no users") return;
    this.#application.sessions.clear();
    if (event !== "bad token" || this.#shape.turnsAway === "silent") return;
    this.#application.badToken = target === 0 ? "error" : "a\nb";
    for (let attempt = 0; attempt < attemptsMax; attempt++)
      if ((await this.#complete(this.#invoke({ ...plain, user }))).type === "ok") return;
    this.#isLockedOut = true;
  }

  #callOf({ action, target, user }: Step): Invocation {
    const { object, owner, quirk } = this.#shape;
    const number = 10 + this.#sent.length;
    const isShared = owner === "no users" || (owner === "everyone" && quirk !== "journey");
    const earlier = (f: string) =>
      this.#sent
        .slice(1)
        .filter(
          ({ call, end }) => call.f === f && end?.type === "ok" && (isShared || call.user === user),
        )
        .filter(({ end }) => quirk === "journey" || end?.value)
        .at(-1 - target);
    const f = action.startsWith("change") ? changes[object][Number(action !== "change")] : action;
    const source = earlier(f === "drop" ? "add" : "create");
    const common = { custom: "write", user: owner === "no users" ? undefined : user } as const;
    const ref = `v${number}`;
    if (f === undefined || f === "create" || source === undefined) {
      const key = `k${target}`;
      const journey =
        quirk === "journey"
          ? { name: "life", id: number, client: user, key, results: {} }
          : undefined;
      return {
        ...common,
        f: "create",
        key,
        value: { ref },
        journey,
        ...(quirk === "idempotent" && { callId: number }),
      };
    }
    if (f === "drop") return { ...source.call, ...common, f };
    const [{ key = "", journey }, { value: id, session }] = [source.call, source.end as Op];
    const step = journey && { session, journey: { ...journey, results: { create: id } } };
    return { ...common, ...step, f, key, value: /remove|close/.test(f) ? { id } : { id, ref } };
  }

  #invoke(step: Step, call = this.#callOf(step)): Sent {
    const sent = { ...step, call, start: this.#run.ops.length };
    this.#run.record(newLine(sent.start, "invoke", call.f, call.key, call));
    this.#sent.push(sent);
    return sent;
  }

  async #complete(sent: Sent): Promise<Op> {
    const { call, start } = sent;
    this.#application.order = sent;
    const end = await new Promise<Completion>((done) => this.#run.openClient().invoke(call, done));
    this.#application.order = undefined;
    this.#run.record(newLine(start, end.type, call.f, call.key, end));
    sent.end = this.#run.ops.at(-1) as Op;
    return sent.end;
  }

  #exposed(): string[] {
    if (this.#application.isDown || this.#application.forgetsLogins) return [];
    const { objects, sessions } = this.#application;
    const { find, owner, quirk } = this.#shape;
    const places = new Set([
      ...objects.keys(),
      ...this.#sent.flatMap((one) => one.reached?.place ?? []),
    ]);
    return [...places].filter((place) => {
      const own = this.#sent.filter(({ reached }) => reached?.place === place);
      const isNamed = !hasServerIds(this.#shape) || own.some(({ end }) => end?.value);
      if (!isNamed && find !== "pages" && find !== "search") return false;
      if (owner === "login" && !sessions.has(place.split("/")[0] ?? "")) return false;
      const writes = own.flatMap(({ reached, call, end, outcome }) => {
        if (reached === undefined || end?.type === "fail") return [];
        // A repeated call may have taken effect as its first copy.
        const { start } = this.#sent.find((one) => one.call === call) as Sent;
        const isOwed = end?.type === "ok" && outcome !== "dropped";
        return { ...reached, start, end: isOwed ? end.index : Infinity };
      });
      // The checks cannot know that these calls never arrived.
      for (const { call, reached, start, end } of this.#sent) {
        const { ref, id = this.#shape.id === "key" ? call.key : ref } = Object(call.value);
        const mayReach =
          place.endsWith(`/${id}`) || (call.f === "create" && this.#shape.id === "reused");
        const write = { ...writeOf(call.f, ref, this.#shape), place, start, end: Infinity };
        if (!reached && end?.type === "info" && mayReach) writes.push(write);
      }
      return !canEndIn(objects.get(place), writes, quirk.startsWith("ignores"));
    });
  }
}
