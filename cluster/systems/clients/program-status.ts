import type { NodeName } from "../../interfaces/node-env.ts";
import type { NodeStatus } from "../../interfaces/system.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import type { ClientPrograms, ProgramUser } from "./client-programs.ts";
import type { ProgramAnswer } from "./program-process.ts";
import { isShardRoles, readShards } from "./read-shards.ts";

/** After this many useless responses and no useful one, assume that the program does not implement `status`. */
const unhelpfulMax = 5;
/** Allows for a program that is starting. The caller's own timeout may be shorter. */
const answersWithinMs = scaled(5_000);

/**
 * Gets node status from client programs, which may implement the operation `status` and return `{leader, term, shards, clock}`. Each
 * node has a dedicated process, with one request at a time.
 */
export class ProgramStatus {
  readonly #programs: ClientPrograms;
  readonly #nodes: readonly NodeName[];
  readonly #asking = new Map<NodeName, Promise<NodeStatus>>();
  #unhelpful = 0;

  constructor(programs: ClientPrograms, nodes: readonly NodeName[]) {
    this.#programs = programs;
    this.#nodes = nodes;
  }

  /** Forgets the errors and timeouts from the time when the nodes and the processes were starting. */
  reset(): void {
    this.#unhelpful = Math.min(this.#unhelpful, 0);
  }

  get users(): readonly ProgramUser[] {
    return this.#nodes.map((node) => this.#userOf(node));
  }

  /** Empty if the program reports nothing within `timeoutMs`. */
  async of(node: NodeName, timeoutMs: number): Promise<NodeStatus> {
    if (this.#unhelpful >= unhelpfulMax) return {};
    const asking = this.#asking.get(node) ?? this.#ask(node);
    this.#asking.set(node, asking);
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<NodeStatus>((resolve) => {
      timer = setTimeout(() => resolve({}), timeoutMs);
    });
    return Promise.race([asking, late]).finally(() => clearTimeout(timer));
  }

  #userOf(node: NodeName): ProgramUser {
    // Negative, because client numbers count from 0.
    return { name: `status-${node}`, number: -1 - this.#nodes.indexOf(node), home: node };
  }

  async #ask(node: NodeName): Promise<NodeStatus> {
    const user = this.#userOf(node);
    await this.#programs.untilReady(user, answersWithinMs);
    const answer = await new Promise<ProgramAnswer>((resolve) => {
      this.#programs.ask(user, { f: "status" }, answersWithinMs, resolve);
    });
    this.#asking.delete(node);
    const status = statusIn(answer);
    // One useful response shows for good that the program implements `status`.
    if (status !== null) this.#unhelpful = Number.NEGATIVE_INFINITY;
    else this.#unhelpful += 1;
    return status ?? {};
  }
}

function statusIn({ type, value }: ProgramAnswer): NodeStatus | null {
  if (type !== "ok" || typeof value !== "object" || value === null) return null;
  const { leader, term, shards, clock } = value as Readonly<Record<string, unknown>>;
  // Next to `leader`, a program may pass on a `shards` field that means something else.
  const hasShards = typeof leader === "boolean" ? isShardRoles(shards) : shards instanceof Object;
  if (typeof leader !== "boolean" && typeof clock !== "number" && !hasShards) return null;
  return {
    ...(hasShards && { shards: readShards(shards) }),
    ...(typeof leader === "boolean" ? { role: leader ? "leader" : "follower" } : {}),
    ...(typeof term === "number" ? { term } : {}),
    ...(typeof clock === "number" ? { wallMs: clock } : {}),
  };
}
