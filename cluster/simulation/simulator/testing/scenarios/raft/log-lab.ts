import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Raft } from "../../../../built-in/raft/core/raft-state.ts";
import { Lab, type LabOptions } from "../lab.ts";
import { type Scenario, scenario } from "../scenario.ts";
import { type LogNode, replicatedLog } from "./replicated-log.ts";

/** A submitted command. `refused` does not say whether the command will be applied. */
export type Submitted = { outcome: "applied" | "refused" | null; reply: number | null };

/** Polls a command. Returns its reply once it was applied, and null until then. */
export type Pursuit = () => number | null;

/** The tester for lab 3 on a simulated cluster, which calls Raft directly. */
export class LogLab extends Lab {
  readonly #nodes: Map<NodeName, LogNode>;
  #asked = 0;

  constructor(options: Omit<LabOptions, "program">) {
    const nodes = new Map<NodeName, LogNode>();
    const agreed: string[] = [];
    const program = replicatedLog(
      (name, node) => nodes.set(name, node),
      (name, place, command) => {
        agreed[place] ??= command;
        if (agreed[place] !== command) {
          this.fail(
            `${name} applied ${command} at ${place}, but another node applied ${agreed[place]}`,
          );
        }
      },
    );
    super({ ...options, program });
    this.#nodes = nodes;
  }

  /**
   * Proposes a command at one node. Returns its position among the commands in that node's log, counting from 1, or null if
   * the node rejects it.
   */
  propose(node: NodeName, command: string): number | null {
    const state = this.raft(node);
    if (state?.role !== "leader") return null;
    const { log } = state;
    const { lastIndex } = log;
    this.#nodes.get(node)?.raft.propose(command, () => undefined);
    if (log.lastIndex === lastIndex) return null;
    let count = this.applied(node).length;
    for (let index = state.lastApplied + 1; index <= log.lastIndex; index++) {
      if (log.entryAt(index).command !== null) count += 1;
    }
    return count;
  }

  /** Proposes a command at one node without waiting. `outcome` is set when the command completes. */
  submit(node: NodeName, command: string): Submitted {
    const submitted: Submitted = { outcome: null, reply: null };
    const log = this.isUp(node) ? this.#nodes.get(node) : undefined;
    if (log === undefined) return { outcome: "refused", reply: null };
    log.raft.propose(command, (refusal, reply) => {
      submitted.outcome = refusal === null ? "applied" : "refused";
      submitted.reply = reply;
    });
    return submitted;
  }

  /** At each poll, resubmits a rejected command to the current leader. Fails after 10 s. */
  pursue(command: string): Pursuit {
    const endNs = this.world.now() + 10e9;
    let submitted: Submitted = { outcome: "refused", reply: null };
    return () => {
      if (submitted.outcome === "refused") {
        const leader = this.#findLeader();
        if (leader !== undefined) submitted = this.submit(leader, command);
      }
      if (submitted.outcome === "applied") return submitted.reply;
      if (this.world.now() >= endNs) this.fail(`${command} was not applied within 10 s`);
      return null;
    };
  }

  /** Gets a command applied within 10 s, and returns the reply. */
  execute(command: string): number {
    const poll = this.pursue(command);
    for (;;) {
      const reply = poll();
      if (reply !== null) return reply;
      this.run(10);
    }
  }

  /** Returns the state of a node if it is running and has read its disk. */
  raft(node: NodeName): Raft | null {
    return this.isUp(node) ? (this.#nodes.get(node)?.raft.state() ?? null) : null;
  }

  /** Returns a unique command. */
  fresh(text = "c"): string {
    return `${text}${++this.#asked}`;
  }

  /** Returns the number of running nodes that have applied the command. */
  appliedCount(command: string): number {
    return this.nodes.filter((node) => this.applied(node).includes(command)).length;
  }

  applied(node: NodeName): readonly string[] {
    return this.isUp(node) ? (this.#nodes.get(node)?.applied ?? []) : [];
  }

  /** Returns the current leader, waiting up to 5 s for one. */
  checkedLeader(): NodeName {
    if (!this.until(() => this.#findLeader() !== undefined, 5000))
      this.fail("no leader within 5 s");
    return this.#findLeader() as NodeName;
  }

  /** Polls for up to 5 s until the connected nodes have exactly one leader in the newest term. */
  checkOneLeader(): NodeName {
    for (let poll = 0; poll < 10; poll++) {
      this.run(this.rng.int(450, 550));
      const byTerm = new Map<number, NodeName>();
      for (const node of this.nodes) {
        const state = this.isConnected(node) ? this.raft(node) : null;
        if (state?.role !== "leader") continue;
        const rival = byTerm.get(state.currentTerm);
        if (rival !== undefined)
          this.fail(`${rival} and ${node} both lead term ${state.currentTerm}`);
        byTerm.set(state.currentTerm, node);
      }
      const newest = Math.max(...byTerm.keys());
      const leader = byTerm.get(newest);
      if (leader !== undefined) return leader;
    }
    return this.fail("no leader within 5 s, expected one");
  }

  /** Check-quorum deposes a leader without followers within an election timeout. */
  checkNoLeader(): void {
    for (const node of this.nodes) {
      if (this.isConnected(node) && this.raft(node)?.role === "leader") {
        this.fail(`${node} is the leader without a majority`);
      }
    }
  }

  /** Checks that all connected nodes are in the same term, and returns it. */
  checkTerms(): number {
    const terms = new Set(
      this.nodes.flatMap((node) => {
        const state = this.isConnected(node) ? this.raft(node) : null;
        return state === null ? [] : [state.currentTerm];
      }),
    );
    const [term] = terms;
    if (terms.size !== 1 || term === undefined) this.fail(`terms ${[...terms]}, expected one`);
    return term;
  }

  /**
   * Gets a command applied by at least `expected` nodes within 10 s. It is submitted to the current leader, and only once
   * unless `retry` is set. Returns its position among the commands.
   */
  one(
    expected: number,
    options: { readonly retry?: boolean; readonly text?: string } = {},
  ): number {
    const command = this.fresh(options.text);
    const endNs = this.world.now() + 10e9;
    let at = this.rng.int(0, this.nodes.length - 1);
    while (this.world.now() < endNs) {
      let index: number | null = null;
      for (let tried = 0; tried < this.nodes.length && index === null; tried++) {
        at = (at + 1) % this.nodes.length;
        const node = this.nodes[at] as NodeName;
        if (this.isConnected(node)) index = this.propose(node, command);
      }
      if (index === null) {
        this.run(50);
        continue;
      }
      if (this.until(() => this.appliedCount(command) >= expected, 2000)) return index;
      if (options.retry !== true) break;
    }
    return this.fail(
      `${command} was applied by ${this.appliedCount(command)} nodes, expected ${expected}`,
    );
  }

  #findLeader(): NodeName | undefined {
    return this.nodes.find((node) => this.isConnected(node) && this.raft(node)?.role === "leader");
  }
}

/** Builds a scenario of lab 3 that runs on its own cluster. */
export function logScenario(
  name: string,
  options: Omit<LabOptions, "program" | "seed">,
  script: (lab: LogLab) => void,
): Scenario {
  return scenario(name, (seed) => new LogLab({ ...options, seed }), script);
}
