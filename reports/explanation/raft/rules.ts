import type { PairedOperation } from "../../operations/operation.ts";
import type { Attempts } from "../../operations/request-attempts.ts";
import { asVersioned, isRead, type Versioned } from "../../wording/describe.ts";
import { type AnomalyAnalysis, overlapOf, who } from "../anomaly-analysis.ts";
import { isDeposed, type Serving } from "../nodes/serving-role.ts";
import { attemptsClause, attemptsOf } from "../values/resends.ts";
import { areApart, versionKnown } from "../values/versions.ts";
import { type InvariantViolation, proofClause, ruleOfInvariant } from "./broken-invariant.ts";

// Names the rule that an anomaly violates, for the report's "Violated rule" line. The culprit is the operation that cannot be
// ordered, and the rival contradicts it. `inside` is an invariant violation in the traces, `raftHeld` means that the traces
// satisfy the Raft invariants, and `copies` are the attempts of retried requests.

/** The rule that the facts point to. */
export type Rule = {
  /** `proven`: the nodes' traces show the violation. Otherwise the facts only suggest it. */
  readonly certainty: "proven" | "likely";
  readonly text: string;
  /** One clause with the facts that support this rule. */
  readonly because: string;
};

/** For this long after its election, a leader counts as new. */
const freshNs = 2e9;

/** What is known about the nodes' internals. */
type Known = {
  readonly inside: InvariantViolation | null;
  readonly raftHeld: boolean;
  /** Nodes without a trace in a run that has traces. Nothing is concluded from the absence of their records. */
  readonly missing?: readonly string[];
  readonly copies?: Attempts;
  /** The operation that the node with the known role served. Defaults to the culprit. */
  readonly served?: PairedOperation | null;
};

/**
 * Finds the violated rule: an invariant that the traces show was violated before the response, or failing that the rule that
 * the serving node's role suggests. Returns null if the facts suggest no rule.
 */
export function ruleOf(
  finding: AnomalyAnalysis,
  serving: Serving | null,
  { inside, raftHeld, missing = [], copies, served = finding.culprit }: Known,
): Rule | null {
  const { culprit } = finding;
  const end = culprit === null ? Infinity : (culprit.return ?? Infinity);
  const invariant = inside !== null && (inside.time ?? 0) <= end ? ruleOfInvariant(inside) : null;
  if (inside !== null && invariant !== null) {
    return { certainty: "proven", text: invariant, because: proofClause(inside) };
  }
  const hasRoles = serving !== null || missing.length > 0;
  return (
    byRole(finding, served, serving, missing) ?? byClass(finding, { hasRoles, raftHeld, copies })
  );
}

/** The rule that a client's mistake violates, or null for any other finding. */
export function ruleOfMistake(finding: AnomalyAnalysis, copies: Attempts | undefined): Rule | null {
  const { mistake, culprit, rival } = finding;
  const refused = finding.class === "stale-write" ? attemptsClause(finding, copies) : "";
  if (refused !== "") {
    return likely(
      "a client must not retry a rejected put with a newer version, because the put was based on the version that the client had seen",
      `${refused}, and the next attempt was accepted`,
    );
  }
  if (mistake === undefined || culprit === null) return null;
  const client = who(culprit);
  switch (mistake.kind) {
    case "took-refusal":
      return likely(
        "a client holds a lock only after its request is acknowledged, or after a read shows that it is the holder",
        `${mistake.copy.answer} is not a grant, and another client may have been faster`,
      );
    case "freed-others":
      return likely(
        "only the holder releases a lock, so a release must apply only to the version at which its client acquired the lock",
        `${client} had not acquired the lock at that version${rival === null ? "" : `, but ${who(rival)} had`}`,
      );
    case "denied-own":
      return likely(promisesOf.fail, `${client}'s put got no response but took effect`);
    case "ignored-token":
      return likely(
        "a client that sees a newer token has lost the lock and must stop writing (fencing)",
        `${client} wrote with an older token than it had just read`,
      );
  }
}

/** A rule that the facts suggest but do not prove. */
export function likely(text: string, because: string): Rule {
  return { certainty: "likely", text, because };
}

function byRole(
  finding: AnomalyAnalysis,
  served: PairedOperation | null,
  serving: Serving | null,
  missing: readonly string[],
): Rule | null {
  const { culprit } = finding;
  // How a client interprets its responses does not depend on leadership.
  if (culprit === null || serving === null || finding.class === "wrong-error") return null;
  if (served === null || served.outcome !== "ok") return null;
  const { node, term, successor, role } = serving;
  const isOld = finding.class === "stale-read" || finding.class === "non-monotonic-read";
  if (isDeposed(serving) && successor !== null) {
    const because = `${node} responded as leader of term ${term} while ${successor.node} led term ${successor.term}`;
    return isRead(served)
      ? likely(
          "a leader must confirm its leadership with a majority before it serves a read (Raft paper §8; ReadIndex)",
          because,
        )
      : likely(
          "a leader acknowledges a write only after a majority has it on disk (Raft paper §5.3)",
          because,
        );
  }
  if (!isOld) return null;
  if (role !== "leader") {
    return likely(
      "only a leader that a majority has confirmed may serve reads (Raft paper §8)",
      `${node} was a ${role}`,
    );
  }
  // If a trace is missing, another node may also have led, so the new leader may not be the cause.
  return missing.length === 0 ? ofNewLeader(serving, culprit.call) : null;
}

/** Returns null if the leader was not new, or had committed an entry of its own term before the call. */
function ofNewLeader(serving: Serving, calledAt: number): Rule | null {
  const { node, term, since, committedAt, restartedAt } = serving;
  if (calledAt - since >= freshNs || (committedAt !== null && committedAt <= calledAt)) return null;
  const restarted = restartedAt === null ? "" : " after a restart";
  return likely(
    "a new leader must commit an entry of its own term before it serves reads (Raft paper §8)",
    `${node} had just become leader of term ${term}${restarted}, and its trace shows no committed entry of that term by then`,
  );
}

/** The guarantees that a client gives its caller, by outcome. */
const promisesOf: Readonly<Record<PairedOperation["outcome"], string>> = {
  ok: "a client reports success only if an attempt was acknowledged",
  fail: "a client reports failure only if no attempt can have taken effect",
  info: "a client reports an unknown outcome only if no attempt was acknowledged or definitely rejected",
};

/** Whether the nodes left traces, whether those satisfy the Raft invariants, and which requests were retried. */
type Circumstances = {
  readonly hasRoles: boolean;
  readonly raftHeld: boolean;
  readonly copies: Attempts | undefined;
};

/** Rules that apply to any store. */
function byClass(finding: AnomalyAnalysis, known: Circumstances): Rule | null {
  switch (finding.class) {
    case "duplicate":
      // If the request was sent only once, a retry cannot explain its double execution.
      return attemptsClause(finding, known.copies) === ""
        ? null
        : likely(
            "a retried request is executed only once, because the state machine deduplicates requests by session (Raft paper §8)",
            "only one request appended the element",
          );
    case "broken-lock":
      return finding.culprit?.f === "write"
        ? likely(
            "a resource rejects a token that is older than the newest token it has seen (fencing)",
            "an older token was accepted after a newer token",
          )
        : likely(
            "a lock has one holder at a time, and only the holder releases it",
            holdersClause(finding),
          );
    case "wrong-error":
      return ruleOfReport(finding.culprit, known.copies);
    case "torn-read":
      return likely(
        "a read gets the value and the version of a key atomically",
        "the value and the version come from different writes",
      );
    case "dirty-read":
      return ruleOfRefusedWrite(finding.rival, known.copies);
    case "stale-write":
      // A cluster may have lost its state for the key.
      return known.hasRoles && !known.raftHeld
        ? null
        : likely(
            "a put takes effect only at its expected version",
            "the put was accepted when the key already had a newer version",
          );
    case "phantom":
    case "lost-write":
    case "duplicate-version":
    case "split-brain":
      return byContents(finding, known);
    default:
      return null;
  }
}

/** Returns null if all responses support the reported failure. Then the store was wrong, and nothing shows how. */
function ruleOfReport(reported: PairedOperation | null, copies: Attempts | undefined): Rule | null {
  if (reported === null || (reported.outcome === "fail" && !isInDoubt(reported, copies))) {
    return null;
  }
  return likely(
    promisesOf[reported.outcome],
    "the responses to the client's attempts do not support its report",
  );
}

/** The rule for a write that was read although the store, or only its client, reported it as rejected. */
function ruleOfRefusedWrite(
  write: PairedOperation | null,
  copies: Attempts | undefined,
): Rule | null {
  if (write === null) return null;
  if (isInDoubt(write, copies)) {
    return likely(promisesOf.fail, `an attempt of ${who(write)}'s request may have taken effect`);
  }
  return refusals.has(write.error ?? "")
    ? likely("a rejected write has no effect", "the value comes from a rejected write")
    : null;
}

/** Errors that a store returns only for a write that it did not apply. */
const refusals: ReadonlySet<string> = new Set([
  "ErrVersion",
  "ErrNoKey",
  "ErrSession",
  "not-leader",
]);

function isInDoubt(operation: PairedOperation, copies: Attempts | undefined): boolean {
  return attemptsOf(operation, copies).some(({ outcome }) => outcome !== "refused");
}

function holdersClause({ culprit, rival }: AnomalyAnalysis): string {
  return culprit?.f === "acquire" && rival?.f === "acquire"
    ? `${who(rival)} and ${who(culprit)} were both granted the lock`
    : "the responses disagree on which client holds the lock";
}

function byContents(finding: AnomalyAnalysis, { hasRoles, raftHeld }: Circumstances): Rule | null {
  const { culprit, rival } = finding;
  if (culprit === null || rival === null) return null;
  if (rival.f === "append" && raftHeld) {
    return likely(
      "an acknowledgement belongs to the request that was executed (client sessions, Raft paper §8)",
      "the traces show that no node lost a committed entry",
    );
  }
  // If several nodes disagree, only their roles could show which was wrong.
  const seen = asVersioned(isRead(culprit) ? culprit.output : culprit.input);
  if (seen === null || hasRoles || areApart(culprit, rival)) return null;
  if ((culprit.gateway ?? rival.gateway) !== undefined || culprit.shard !== rival.shard)
    return null;
  if (finding.class === "phantom") return ruleOfPhantom(seen, rival);
  if (versionKnown(culprit) !== versionKnown(rival)) return null;
  return overlapOf(culprit, rival) > 0 && !isRead(culprit) && !isRead(rival)
    ? likely(
        "a put takes effect only at its expected version, so the comparison and the write must be atomic",
        "two concurrent puts created the same version",
      )
    : likely(
        "a put takes effect only at its expected version",
        "two puts created the same version",
      );
}

/** The rule for a value read at a version that its put cannot have created. Null if it was merely read too early. */
function ruleOfPhantom(seen: Versioned, put: PairedOperation): Rule | null {
  const named = isRead(put) ? undefined : asVersioned(put.input)?.version;
  if (named === undefined || seen.version === named + 1) return null;
  return seen.version === named
    ? likely(
        "a put creates the version after its expected version, which is version 1 for a new key",
        `the value of ${who(put)}'s put was read at version ${named}, which is the put's expected version`,
      )
    : likely(
        "a put takes effect only at its expected version",
        "the value comes from a put that expected a different version",
      );
}
