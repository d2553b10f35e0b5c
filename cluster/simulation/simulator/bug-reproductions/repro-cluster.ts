import type { Op } from "porcupine-ts";
import type { Call, HarnessClient, ReproHarness } from "../../../interfaces/bug-repro.ts";
import type { ClockSetting, MessageLoss } from "../../../interfaces/control.ts";
import { type DiskShape, plainDisk, type Unsynced } from "../../../interfaces/disks.ts";
import { type LinkShape, plainLink } from "../../../interfaces/link-shape.ts";
import type { Json, NodeName, TraceRecord } from "../../../interfaces/node-env.ts";
import type { OpenClient } from "../../../interfaces/system.ts";
import { openObserved } from "../../../run/lifecycle/watch/observe-client.ts";
import type { TraceJudge } from "../observe-nodes.ts";
import { check, linksBetween, ScriptedCluster } from "../scripted-cluster.ts";
import type { WorldOptions } from "../world/world.ts";
import { HeldFrames } from "./held-frames.ts";

/** The schedule could not be set up with this seed, so the run proves nothing. */
export class NotSetUp extends Error {}

export type ReproClusterOptions = Omit<WorldOptions<unknown>, "onTrace"> & {
  readonly model: string;
  readonly openClient: OpenClient;
  readonly judge: TraceJudge;
};

/** The state of a running node according to its trace. */
type Seen = { role: string; term: number; lastApplied: number };

/**
 * A simulated cluster under the control of a repro, which is a script that reproduces a planted bug. `ReproHarness` documents
 * each action.
 */
export class ReproCluster extends ScriptedCluster implements ReproHarness {
  /** Everything that the clients observed, in time order. */
  readonly ops: Op[] = [];
  /** The `demand` checks that failed. */
  readonly missed: string[] = [];
  readonly hold: HeldFrames["hold"];
  readonly #options: ReproClusterOptions;
  readonly #seen = new Map<NodeName, Seen>();
  readonly #leftOut = new Set<NodeName>();
  #favoured: readonly NodeName[] = [];
  #calls = 0;

  constructor(options: ReproClusterOptions) {
    const held = new HeldFrames();
    super({
      ...options,
      program: held.around(options.program),
      onTrace: (node, _inc, record) => this.#observe(node, record),
    });
    this.#options = options;
    this.hold = (fits) => held.hold(fits);
  }

  until(holds: () => boolean, withinMs: number): boolean {
    this.world.runUntil(this.world.now() + withinMs * 1e6, holds);
    return holds();
  }

  /** Waits for a condition that the script depends on. Gives up on this seed after 8 s of virtual time. */
  must(holds: () => boolean, what: string): void {
    if (!this.until(holds, 8000)) throw new NotSetUp(what);
  }

  leader(): NodeName {
    this.must(() => this.leaderNow() !== null, "a leader");
    return this.leaderNow() ?? "";
  }

  leaderNow(): NodeName | null {
    let found: NodeName | null = null;
    for (const [node, { role, term }] of this.#seen) {
      if (role !== "leader" || !this.isUp(node)) continue;
      if (found === null || term > (this.#seen.get(found)?.term ?? 0)) found = node;
    }
    return found;
  }

  leads(node: NodeName): void {
    this.must(() => this.leaderNow() === node, `${node} leads`);
  }

  role(node: NodeName): string {
    return this.#seen.get(node)?.role ?? "follower";
  }

  term(node: NodeName): number {
    return this.#seen.get(node)?.term ?? 0;
  }

  lastApplied(node: NodeName): number {
    return this.#seen.get(node)?.lastApplied ?? 0;
  }

  /** Gives these nodes the shortest election timeout and the others the longest, so that one of them wins. */
  favour(...nodes: readonly NodeName[]): void {
    this.#favoured = nodes;
  }

  /** Returns null if the node's timeout is random. */
  isFavoured(node: NodeName): boolean | null {
    return this.#favoured.length === 0 ? null : this.#favoured.includes(node);
  }

  crashAt(node: NodeName, step: string): void {
    const { crashes } = this.world.counters(node);
    this.world.control.crashAt(node, step, check);
    this.must(() => this.world.counters(node).crashes > crashes, `${node} reaches ${step}`);
    this.kill(node);
  }

  losePower(survives: Unsynced, ...nodes: readonly NodeName[]): void {
    for (const node of nodes) this.world.control.losePower(node, survives, check);
    this.kill(...nodes);
  }

  override start(...nodes: readonly NodeName[]): void {
    for (const node of nodes) if (!this.isUp(node)) this.#seen.delete(node);
    super.start(...nodes);
  }

  leaveOut(...nodes: readonly NodeName[]): void {
    this.kill(...nodes);
    for (const node of nodes) this.#leftOut.add(node);
  }

  /** Returns the nodes that were not left out. */
  remaining(): readonly NodeName[] {
    return this.others(...this.#leftOut);
  }

  cut(from: readonly NodeName[], to: readonly NodeName[]): void {
    this.world.control.cut(linksBetween(from, to), check);
  }

  clog(from: readonly NodeName[], to: readonly NodeName[]): void {
    this.shape(from, to, { isClogged: true });
  }

  shape(from: readonly NodeName[], to: readonly NodeName[], shape: Partial<LinkShape>): void {
    this.world.control.shapeLinks(linksBetween(from, to), { ...plainLink, ...shape }, check);
  }

  unclog(from: readonly NodeName[], to: readonly NodeName[]): void {
    this.world.control.shapeLinks(linksBetween(from, to), null, check);
  }

  disk(node: NodeName, shape: Partial<DiskShape> | null): void {
    this.world.control.setDisk(node, shape && { ...plainDisk, ...shape }, check);
  }

  clock(node: NodeName, setting: ClockSetting): void {
    this.world.control.setClock(node, setting, check);
  }

  loseMessages(node: NodeName, loss: MessageLoss): void {
    this.world.control.loseMessages(node, loss, check);
  }

  append(node: NodeName, timeoutMs = 1000): Call {
    const element = `e${this.#calls + 1}`;
    return this.client([node], timeoutMs).begin("append", element);
  }

  read(node: NodeName, timeoutMs = 1000): Call {
    return this.client([node], timeoutMs).begin("read", null);
  }

  client(nodes: readonly NodeName[], timeoutMs = 1000): HarnessClient {
    const process = this.#calls++;
    const client = openObserved(this.#options.openClient, this.#options.model, {
      env: this.world.clientEnv,
      nodes,
      process,
      thread: 0,
      route: "pinned",
      seed: `repro/${process}`,
      timeoutMs,
    });
    return {
      begin: (f, value, key = "k") => {
        const call: Call = { f, node: nodes[0] ?? "", value, completion: null };
        this.#record({ process, type: "invoke", f, key, value });
        client.invoke({ f, key, value }, (completion) => {
          call.completion = completion;
          this.#record({ process, f, key, value, ...completion });
        });
        return call;
      },
    };
  }

  look(node: NodeName, path: string): Json {
    let body: Json = null;
    this.world.clientEnv.requester.request(node, { method: "GET", path }, 2000, (outcome) => {
      if (outcome.kind === "response") body = outcome.body;
    });
    this.must(() => body !== null, `${node} responds`);
    return body;
  }

  order(node: NodeName, path: string, body: Json, timeoutMs = 2000): { status: number | null } {
    const answer: { status: number | null } = { status: null };
    const request = { method: "POST", path, body } as const;
    this.world.clientEnv.requester.request(node, request, timeoutMs, (outcome) => {
      answer.status = outcome.kind === "response" ? outcome.status : 0;
    });
    return answer;
  }

  demand(isMet: boolean, otherwise: string): void {
    if (!isMet) this.missed.push(otherwise);
  }

  settle(...calls: readonly Call[]): void {
    this.must(() => calls.every((call) => call.completion !== null), "all calls complete");
  }

  ok(...calls: readonly Call[]): void {
    this.settle(...calls);
    const other = calls.find(({ completion }) => completion?.type !== "ok");
    if (other !== undefined) throw new NotSetUp(`${other.f} at ${other.node} is ok`);
  }

  /** Heals every fault and starts every node that was not left out. */
  heal(): void {
    this.favour();
    this.join();
    this.unclog(this.nodes, this.nodes);
    for (const node of this.nodes) {
      this.disk(node, null);
      this.clock(node, { offsetMs: 0, rate: 1 });
      this.loseMessages(node, { requestsPermille: 0, repliesPermille: 0 });
    }
    this.start(...this.remaining());
  }

  #observe(node: NodeName, record: TraceRecord): void {
    const seen = this.#seen.get(node) ?? { role: "follower", term: 0, lastApplied: 0 };
    this.#seen.set(node, seen);
    if (record.kind === "role") seen.role = String(record["role"]);
    if (record.kind === "role" || record.kind === "start") seen.term = Number(record["term"]);
    if (record.kind === "apply") seen.lastApplied = Number(record["index"]);
    if (record.kind === "start") seen.role = "follower";
  }

  #record(op: Omit<Op, "index" | "time">): void {
    this.ops.push({ index: this.ops.length, time: this.world.now(), ...op });
  }
}
