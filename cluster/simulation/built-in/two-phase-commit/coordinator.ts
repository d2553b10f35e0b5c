// A site owns a share of the keys, and is a Raft group. `env.reach` marks a step at which the `crash` fault can kill the node.
import type { Json, NodeEnv, Response } from "../../../interfaces/node-env.ts";
import type { RaftNode } from "../raft/raft-node.ts";
import { notLeader } from "../responses.ts";
import { type DecisionEntry, Decisions } from "./decisions.ts";
import type { Groups } from "./groups.ts";
import type { Site, Step, ToCoordinator, ToSite, TransactionRecord } from "./messages.ts";
import type { CoordinatorRules } from "./rules.ts";

/** One site's part of a transaction. */
type Part = {
  readonly site: Site;
  readonly prepare: ToSite & { readonly steps: Step[] };
  /** The values that its steps read or wrote, or null until the site has voted. */
  results: readonly Json[] | null;
};

/** A transaction that this node has started and not yet responded to. */
type Open = {
  readonly id: number;
  readonly term: number;
  readonly steps: readonly Step[];
  readonly parts: readonly Part[];
  readonly respond: (response: Response) => void;
  ticks: number;
};

/** A transaction is aborted if a vote is still missing after this many ticks. */
const ticksMax = 8;
/** Each term has one leader, which numbers its transactions within that term. */
const idsPerTerm = 1e9;

/**
 * Runs two-phase commit while this node is the leader of the coordinator's group. A commit decision is in that group's log
 * before anybody learns of it, so the next leader finishes decided transactions and presumes that the rest aborted.
 */
export class Coordinator {
  readonly raft: RaftNode<null>;
  readonly #env: NodeEnv;
  readonly #groups: Groups;
  readonly #rules: CoordinatorRules;
  readonly #siteOf: (key: string) => Site;
  readonly #decisions: Decisions;
  readonly #open = new Map<number, Open>();
  /** The sites that have committed, for each decision. */
  readonly #acknowledged = new Map<number, Set<Site>>();
  #forgettable: number[] = [];
  /** The decisions that existed at the last tick. */
  #old: readonly number[] = [];
  #count = 0;

  constructor(
    env: NodeEnv,
    groups: Groups,
    rules: CoordinatorRules,
    siteOf: (key: string) => Site,
  ) {
    this.#env = env;
    this.#groups = groups;
    this.#rules = rules;
    this.#siteOf = siteOf;
    this.#decisions = new Decisions(rules, env.trace);
    this.raft = groups.join("coordinator", this.#decisions, (message: ToCoordinator) => {
      if (message.type === "vote") this.#onVote(message);
      else if (message.type === "committed") this.#onCommitted(message);
      else rules.confirm(this.raft, () => this.#tellOutcome(message));
    });
  }

  /** `call` identifies the client's operation in the trace. */
  begin(steps: readonly Step[], call: Json, respond: Open["respond"]): void {
    const state = this.raft.state();
    if (state?.role !== "leader") {
      respond(notLeader(state?.leader));
      return;
    }
    const term = state.currentTerm;
    const id = term * idsPerTerm + ++this.#count;
    const parts = this.#split(id, steps);
    this.#open.set(id, { id, term, steps, parts, respond, ticks: 0 });
    this.#env.trace({ kind: "transaction", id, group: "coordinator", event: "begun", call });
    for (const { site, prepare } of parts) this.#groups.notify(site, prepare);
    this.#env.reach("after-prepare");
  }

  /** Resends messages that have had no response since the previous tick, and gives up on overdue votes. */
  tick(): void {
    for (const open of this.#open.values()) {
      open.ticks += 1;
      if (open.ticks === 1) continue;
      const silent = open.parts.filter(isSilent);
      if (silent.length > 0 && open.ticks > ticksMax) this.#abort(open);
      else for (const { site, prepare } of silent) this.#groups.notifyAgain(site, prepare);
    }
    const { sitesById } = this.#decisions;
    for (const id of this.#old) {
      const silent = sitesById.get(id)?.filter((site) => !this.#acknowledged.get(id)?.has(site));
      for (const site of silent ?? []) this.#groups.notifyAgain(site, { type: "commit", id });
    }
    const isLeader = this.raft.state()?.role === "leader";
    this.#old = isLeader ? [...sitesById.keys()] : [];
    for (const id of this.#acknowledged.keys())
      if (!isLeader || !sitesById.has(id)) this.#acknowledged.delete(id);
  }

  /** Splits the steps by site, in the order in which the sites first appear. */
  #split(id: number, steps: readonly Step[]): Part[] {
    const parts: Part[] = [];
    for (const step of steps) {
      const site = this.#siteOf(step[1]);
      const part = parts.find((one) => one.site === site);
      if (part !== undefined) part.prepare.steps.push(step);
      else parts.push({ site, prepare: { type: "prepare", id, steps: [step] }, results: null });
    }
    return parts;
  }

  #onVote({ id, site, results }: ToCoordinator & { type: "vote" }): void {
    const open = this.#open.get(id);
    const part = open?.parts.find((one) => one.site === site);
    if (open === undefined || part?.results !== null) return;
    // If the term has changed, another leader may have presumed the transaction aborted.
    if (results === null || this.raft.state()?.currentTerm !== open.term) {
      this.#abort(open);
      return;
    }
    part.results = results;
    if (!open.parts.some(isSilent)) this.#decide(open);
  }

  #decide(open: Open): void {
    const { id, parts, respond } = open;
    this.#env.reach("before-decision");
    if (!this.#rules.waitsForLog()) this.#sendCommits(open);
    const sites = parts.map(({ site }) => site);
    const entry: DecisionEntry = { id, sites, forget: this.#forgettable };
    this.#forgettable = [];
    this.raft.propose(entry, (refusal) => {
      this.#open.delete(id);
      if (refusal !== null) return respond(this.#rules.unlogged());
      this.#env.reach("after-decision");
      this.#sendCommits(open);
      this.#env.reach("before-answer");
      respond({ status: 200, body: { steps: open.steps.map((step) => doneOf(step, parts)) } });
    });
  }

  #sendCommits({ id, parts }: Open): void {
    for (const part of parts) {
      if (part === parts[1]) this.#env.reach("after-first-commit");
      this.#groups.notify(part.site, { type: "commit", id });
    }
  }

  #abort({ id, parts, respond }: Open): void {
    this.#open.delete(id);
    this.#trace(id, "given-up");
    for (const { site } of parts) this.#groups.notify(site, { type: "abort", id });
    respond({ status: 409, body: { error: "aborted" } });
  }

  #onCommitted({ id, site }: ToCoordinator): void {
    const sites = this.#decisions.sitesById.get(id);
    const acknowledged = this.#acknowledged.get(id) ?? new Set();
    if (sites === undefined || acknowledged.has(site)) return;
    this.#acknowledged.set(id, acknowledged.add(site));
    if (!this.#rules.mayForget(acknowledged.size, sites.length)) return;
    this.#env.reach("before-forget");
    this.#forgettable.push(id);
  }

  #tellOutcome({ id, site }: ToCoordinator): void {
    const isDecided = this.#decisions.sitesById.has(id);
    const type = isDecided ? "commit" : this.#rules.presume(this.#open.has(id));
    if (type === null) return;
    if (!isDecided) this.#trace(id, `presumed-${type}`);
    this.#groups.notifyAgain(site, { type, id });
  }

  #trace(id: number, event: TransactionRecord["event"]): void {
    this.#env.trace({ kind: "transaction", id, group: "coordinator", event });
  }
}

function isSilent({ results }: Part): boolean {
  return results === null;
}

/** Returns a step with the result that its site reported. */
function doneOf(step: Step, parts: readonly Part[]): Step {
  for (const { prepare, results } of parts) {
    const at = prepare.steps.indexOf(step);
    if (at >= 0) return [step[0], step[1], results?.[at] ?? null];
  }
  return step;
}
