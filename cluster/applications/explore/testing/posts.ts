// A generated application on a database with row locks. Its windows are too narrow for unforced races.
import type { CheckResult, Op } from "porcupine-ts";
import type { Test } from "tap";
import { Interpreter, type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import type { Control } from "../../../interfaces/control.ts";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import type { Completion, Invocation, System } from "../../../interfaces/system.ts";
import { nameSqlFailure } from "../../call-proxy/names/failures.ts";
import type { ExploreOptions } from "../stage/explore.ts";
import { FakeProxy } from "./fake-proxy.ts";
import { documentStore, exploreVirtually } from "./survey.ts";

export type PostsShape = {
  /** `edit` and `archive` save the whole row, or `comment` recounts with the snapshot from before its wait. */
  readonly bug?: "stale row" | "stale count";
  /** `edit` locks its row when it reads it, or all writes share a lock in the application. */
  readonly fix?: "for update" | "mutex";
  readonly lockTimeoutMs?: number;
  /** The database takes this long for each statement that a race sends. */
  readonly slowMs?: number;
  /** Soon after `create`, a job makes the same commit as `star`. */
  readonly hasJob?: boolean;
  /** Two reads at once see a wrong number after a race. */
  readonly hasNoisyReads?: boolean;
};

type Row = { title: string; stars: number; commentCount: number; isArchived: boolean };
type Post = { row: Row; comments: string[]; lockedBy?: number | undefined; hasRaced?: boolean };

/** `archive` makes all later writes of a post fail. `rate` names no post, but changes the latest one, and `login` changes none. */
export function postStore(t: Test): System {
  const step = (name: string, args?: object) => ({
    name,
    http: `POST /posts/\${create}/${name}`,
    ...(args && { args }),
  });
  const post = [
    { name: "create", http: "POST /posts", value: `\${body.id}` },
    step("star"),
    step("comment", { text: "unique" }),
    step("archive"),
    step("unstar"),
    step("edit", { text: "unique" }),
    { name: "rate", http: "POST /rate" },
    { name: "login", http: "POST /login" },
  ];
  const explore = { reads: [`GET /posts/\${create}`, `GET /posts/\${create}/comments`] };
  return documentStore(t, { journeys: { post }, explore });
}

class Posts {
  readonly proxy: FakeProxy;
  readonly #shape: PostsShape;
  readonly #clock: Clock;
  readonly #posts = new Map<number, Post>();
  #connections = 0;
  #active = 0;
  #isLocked = false;

  constructor(shape: PostsShape, clock: Clock) {
    [this.#shape, this.#clock, this.proxy] = [shape, clock, new FakeProxy(clock)];
  }

  *serve({ f, value, journey, lookup, observes }: Invocation): Routine<Completion> {
    const id = (lookup?.journey ?? journey)?.id ?? 0;
    const row = { title: "", stars: 0, commentCount: 0, isArchived: false };
    const post = this.#posts.get(id) ?? { row, comments: [] };
    this.#posts.set(id, post);
    this.#active += 1;
    yield* sleep(1);
    post.hasRaced ||= !lookup && this.#active > 1;
    const noise = this.#shape.hasNoisyReads && post.hasRaced && this.#active > 1 ? 7 : 0;
    const body = observes === 0 ? { ...post.row, stars: post.row.stars + noise } : post.comments;
    const status = lookup
      ? 200
      : yield* this.#exclusively(this.#write(f, Object(value).text, post));
    this.#active -= 1;
    if (lookup) return { type: "ok", value: { values: { status, body } } };
    return { type: status === 200 ? "ok" : "info", value: id, exchange: { request: f, status } };
  }

  *#exclusively(write: Routine<number>): Routine<number> {
    while (this.#isLocked) yield* sleep(1);
    this.#isLocked = this.#shape.fix === "mutex";
    const status = yield* write;
    this.#isLocked = false;
    return status;
  }

  *#write(f: string, text: string, post: Post): Routine<number> {
    const { bug, fix, hasJob } = this.#shape;
    const connection = ++this.#connections;
    const call = (name: string, kind: SeenCall["kind"], serve: () => Routine<Partial<SeenCall>>) =>
      this.proxy.exchange({ caller: "api", name, kind, connection }, serve);
    if (f === "create" && hasJob) new Interpreter(this.#clock).spawn(this.#job());
    if (f === "create" || f === "login") {
      yield* this.proxy.call("api", `INSERT ${f}s`, "write");
      return 200;
    }
    const locks = f === "edit" && fix === "for update";
    yield* call(`SELECT posts ${locks ? "f0f0" : "0a0a"}`, "read", () =>
      this.#run(post, connection, locks),
    );
    const read = post.row;
    if (read.isArchived) {
      post.lockedBy = undefined;
      return 404;
    }
    let countBefore = 0;
    const isEmpty = f === "unstar" && read.stars === 0;
    const run = this.#run.bind(this);
    yield* call(`UPDATE posts ${f === "edit" ? "e1e1" : "5a5a"}`, "step", function* () {
      countBefore = post.comments.length;
      return { ...(yield* run(post, connection, true)), isEmpty };
    });
    if (post.lockedBy !== connection) return 500;
    const count = 1 + (bug === "stale count" ? countBefore : post.comments.length);
    const changes: Record<string, Partial<Row>> = {
      star: { stars: post.row.stars + 1 },
      rate: { stars: post.row.stars + 5 },
      unstar: { stars: Math.max(0, post.row.stars - 1) },
      comment: { commentCount: count },
      archive: { ...(bug === "stale row" && read), isArchived: true },
      edit: { ...(bug === "stale row" && read), title: text },
    };
    const wasArchived = post.row.isArchived;
    yield* this.proxy.exchange({ ...commit, connection, isEmpty }, function* () {
      if (!wasArchived) post.row = { ...post.row, ...changes[f] };
      if (!wasArchived && f === "comment") post.comments.push(text);
      post.lockedBy = undefined;
      return yield* run(post, connection, false);
    });
    return wasArchived ? 404 : 200;
  }

  *#run(post: Post, connection: number, locks: boolean): Routine<Partial<SeenCall>> {
    const { lockTimeoutMs = Infinity, slowMs = 0 } = this.#shape;
    for (let waitedMs = 0; locks && (post.lockedBy ?? connection) !== connection; waitedMs++) {
      if (waitedMs >= lockTimeoutMs) return { failure: nameSqlFailure("55P03") };
      yield* sleep(1);
    }
    if (locks) post.lockedBy = connection;
    yield* sleep(this.#active > 1 ? slowMs : 0);
    return {};
  }

  *#job(): Routine {
    yield* sleep(12);
    yield* this.proxy.call("api", commit.name, "write");
  }
}

const commit = {
  caller: "api",
  name: "COMMIT c0c0",
  text: "COMMIT (UPDATE posts)",
  targets: ["posts"],
  kind: "write",
} as const;

export function explorePosts(
  system: System,
  shape: PostsShape,
  trials: ExploreSpec,
): CheckResult & { readonly ops: readonly Op[] } {
  const clock = createVirtualClock();
  const posts = new Posts(shape, clock);
  const control = { calls: { proxy: posts.proxy }, capabilities: new Set() };
  function* respond(invocation: Invocation, done: (end: Completion) => void): Routine {
    done(yield* posts.serve(invocation));
  }
  const { result, ops } = exploreVirtually(clock, () => ({
    system: { ...system, commandChecks: undefined },
    workload: { trials: { races: true, ...trials }, durationMs: 3_600_000 },
    terms: { topology: {} } as ExploreOptions["terms"],
    control: () => control as unknown as Control,
    openClient: () => ({
      invoke: (invocation, done) => new Interpreter(clock).spawn(respond(invocation, done)),
      close: () => undefined,
    }),
  }));
  return { ...result, ops };
}
