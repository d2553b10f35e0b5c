import { type Electorate, electorateName, type RoleReport } from "porcupine-ts/internal";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Effect } from "../effect.ts";
import { Claimants } from "./claimants.ts";
import type { Claim, Failover, Seat, Write } from "./seat.ts";

// An electorate is a set of nodes that elect one leader: a shard, a role, or the rest of the cluster. A claim is a node's
// report that it leads, and a seat is one position of leader. A change counts as a failover only once a write confirms it.

/** Claims that coexist for this long are not a handover. After a fault, a deposed leader may need longer to notice. */
const steadyNs = { beforeFaults: 1e9, later: 10e9 };

/** Follows the leader that the nodes of one electorate report. */
export class Election {
  readonly electorate: Electorate;
  /** Set if several nodes steadily claim to lead, so that this is really several electorates. */
  claimants: Claimants | null = null;
  hasHadLeader = false;
  /** Whether several nodes claimed the highest term at the last write before the first fault. */
  hadTie = false;
  /** Each member's last role other than `unknown`. */
  readonly #roles = new Map<NodeName, RoleReport & Claim>();
  readonly #silent = new Set<NodeName>();
  /** When each claim began, unless a fault has hit its node since. */
  readonly #untouched = new Map<NodeName, number>();
  readonly #failovers: Failover[] = [];
  #leader: NodeName | null = null;
  /** A node that claims to lead, but has not confirmed that with a write yet. */
  #candidate: (Claim & { readonly isForced: boolean }) | null = null;
  /** The targets of the latest fault, while it is active. */
  #disabled: readonly NodeName[] = [];
  #isLeaderHit = false;
  #wasForced = false;
  /** Whether the claimants predate the first fault. Later ones may be a split brain, which ends. */
  #startedDivided = false;
  #hasFaults: boolean;

  constructor({ shard, group }: Electorate, hasFaults: boolean) {
    this.electorate = {
      ...(shard !== undefined && { shard }),
      ...(group !== undefined && { group }),
    };
    this.#hasFaults = hasFaults;
  }

  seats(): Seat[] {
    const claims = this.#highestClaims().sort((one, other) => other.since - one.since);
    const whole = {
      ...this.electorate,
      name: electorateName(this.electorate),
      nodes: [...this.#roles.keys()],
      leader: claims[0]?.node ?? null,
      isSettled: claims.length === 1 && (this.#hasFaults || this.#untouched.size === 1),
      isServing: true,
      // A shard can move to a node that is not yet its member.
      canFailOver: this.#roles.size > 1 || this.electorate.shard !== undefined,
      wasForced: this.#wasForced,
      failovers: this.#failovers,
    };
    return this.claimants?.seats(whole) ?? [whole];
  }

  onFault(targets: readonly NodeName[], { down = [], slow }: Effect, isFullStop: boolean): void {
    if (!this.#hasFaults) this.#startedDivided = this.claimants !== null;
    this.#disabled = slow === undefined ? targets : [];
    this.#isLeaderHit = targets.includes(this.#candidate?.node ?? this.#leader ?? "");
    this.#hasFaults = true;
    for (const node of targets) this.#untouched.delete(node);
    this.claimants?.onFault(targets);
    const members = [...this.#roles.keys()];
    const areAllDown = members.length > 1 && members.every((node) => down.includes(node));
    if (!isFullStop && !areAllDown) return;
    // After a full stop the nodes elect a leader from scratch, which is no failover.
    this.#leader = null;
    this.#candidate = null;
  }

  onHeal(): void {
    this.#disabled = [];
  }

  onRole(report: RoleReport, time: number): void {
    const { node, role } = report;
    if (role !== "leader") this.#untouched.delete(node);
    if (role === "unknown") {
      this.#silent.add(node);
      return;
    }
    const before = this.#roles.get(node);
    // A deposed leader that returns from a pause or a restart may repeat its old claim.
    const isRepeated = before?.role === role && before.term === report.term;
    this.#silent.delete(node);
    if (role === "none") this.#roles.delete(node);
    else this.#roles.set(node, { ...report, since: isRepeated ? before.since : time });
    if (before?.role !== role)
      this.#onChange({ node, since: time }, role === "leader", before === undefined);
    if (this.#candidate?.node === node && role !== "leader") this.#candidate = null;
    if (role !== "leader") return;
    this.hasHadLeader = true;
    if (!this.#hasFaults && !this.#untouched.has(node)) this.#untouched.set(node, time);
    if (isRepeated && this.#leader !== null) return;
    const isForced =
      this.#isLeaderHit && this.#disabled.length > 0 && !this.#disabled.includes(node);
    if (this.#highestClaims().some((claim) => claim.node === node))
      this.#candidate = { node, since: time, isForced };
  }

  #onChange(change: Claim, isLeader: boolean, isFirst: boolean): void {
    // A node's first report describes the cluster that has passed the health check.
    if (isLeader)
      this.#untouched.set(change.node, isFirst && !this.#hasFaults ? -Infinity : change.since);
    if (isFirst && !isLeader && this.claimants !== null) this.claimants.hasFollowers = true;
    if (!this.#hasFaults) this.claimants = this.#steadyClaimants(change.since);
    else if (!this.#startedDivided && this.#claims().length < 2) this.claimants = null;
    else this.claimants?.onChange(change, isLeader, this.#disabled.length > 0);
  }

  onWrite(write: Write): void {
    const candidate = this.#candidate;
    if (!this.#hasFaults) this.hadTie = this.#highestClaims().length > 1;
    this.claimants ??= this.#steadyClaimants(write.at);
    this.claimants?.onWrite(write);
    if (candidate === null || write.invokedAt < candidate.since) return;
    const [from, to] = [this.#leader, candidate.node];
    // An isolated leader may still acknowledge writes.
    if (from !== null && write.node === from && from !== to) return;
    if (this.#hasFaults && from !== null && from !== to)
      this.#failovers.push({ from, to, at: write.at, ...this.electorate });
    this.#wasForced ||= candidate.isForced;
    this.#candidate = null;
    this.#leader = to;
  }

  /** Terms are ignored, because each undeclared shard has its own. */
  #steadyClaimants(nowNs: number): Claimants | null {
    if (this.#untouched.size < 2) return null;
    const beforeNs = nowNs - (this.#hasFaults ? steadyNs.later : steadyNs.beforeFaults);
    if ([...this.#untouched.values()].filter((since) => since <= beforeNs).length < 2) return null;
    const hasFollowers = [...this.#roles.values()].some(({ role }) => role === "follower");
    return new Claimants(() => this.#claims().map(({ node }) => node), hasFollowers);
  }

  #claims(): (RoleReport & Claim)[] {
    return [...this.#roles.values()].filter(
      ({ node, role }) => role === "leader" && !this.#silent.has(node),
    );
  }

  #highestClaims(): Claim[] {
    const claims = this.#claims();
    const highest = Math.max(...claims.map(({ term = 0 }) => term));
    return claims.filter(({ term = 0 }) => term === highest);
  }
}
