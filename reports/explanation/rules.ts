import type { PairedOperation } from "../operations/operation.ts";
import type { Copies } from "../operations/request-copies.ts";
import { asVersioned, isRead, type Versioned } from "../wording/describe.ts";
import { type Finding, overlapOf, who } from "./finding.ts";
import { type InsideAnomaly, proofClause, ruleOfInvariant } from "./nodes/broken-invariant.ts";
import { isDeposed, type Serving } from "./nodes/serving-role.ts";
import { copiesClause, copiesOf } from "./values/resends.ts";
import { areApart, versionKnown } from "./values/versions.ts";

/** The rule that the facts point to. */
export type Rule = {
  /** `proven`: the nodes' traces show the violation. Otherwise the facts only suggest it. */
  readonly certainty: "proven" | "likely";
  readonly text: string;
  /** One clause with the facts that support this rule. */
  readonly because: string;
};

const freshNs = 2e9;

/** What is known about the nodes' internals. */
type Known = {
  readonly inside: InsideAnomaly | null;
  readonly raftHeld: boolean;
  /** Nodes without a trace in a run that has traces. Nothing is concluded from the absence of their records. */
  readonly missing?: readonly string[];
  readonly copies?: Copies;
  /** The operation that the node with the known role served. Defaults to the culprit. */
  readonly served?: PairedOperation | null;
};

/**
 * Finds the violated rule: an invariant that the traces show was violated before the response, or failing that the rule that
 * the serving node's role suggests. Returns null if the facts suggest no rule.
 */
export function ruleOf(
  finding: Finding,
  serving: Serving | null,
  { inside, raftHeld, missing = [], copies, served = finding.culprit }: Known,
): Rule | null {
  const { culprit } = finding;
  const end = culprit === null ? Infinity : (culprit.return ?? Infinity);
  const invariant = inside !== null && (inside.time ?? 0) <= end ? ruleOfInvariant(inside) : null;
  if (inside !== null && invariant !== null) {
    return {
      certainty: "proven",
      text: invariant,
      because: proofClause(inside),
    };
  }
  const hasRoles = serving !== null || missing.length > 0;
  return (
    byRole({ ...finding, served }, serving, missing) ??
    byClass(finding, { hasRoles, raftHeld, copies })
  );
}

/** The rule that a client's mistake violates, or null for any other finding. */
export function ruleOfMistake(finding: Finding, copies: Copies | undefined): Rule | null {
  const { mistake, culprit, rival } = finding;
  if (finding.class === "stale-write") return ruleOfRefused(copiesClause(finding, copies));
  if (mistake === undefined || culprit === null) return null;
  const client = who(culprit);
  switch (mistake.kind) {
    case "took-refusal":
      return likely(
        "a client holds a lock only once a request of its own was acknowledged, or a look shows that it is its own",
        `${mistake.copy.answer} is no grant: another client may have been faster`,
      );
    case "freed-others":
      return likely(
        "only its holder gives a lock up: a release changes the key only at the version at which its client took it",
        `${client} had not taken the lock at that version${rival === null ? "" : `, ${who(rival)} had`}`,
      );
    case "denied-own":
      return likely(promisesOf.fail, `a put of ${client} without an answer had taken effect`);
    case "ignored-token":
      return likely(
        "who sees a newer token than its own has lost the lock, and writes no more (fencing)",
        `${client} wrote with an older token than it had just read`,
      );
  }
}

/** `refused` describes the attempts of a put that were rejected before one was accepted. It is empty if none were. */
function ruleOfRefused(refused: string): Rule | null {
  if (refused === "") return null;
  return likely(
    "a put that was refused is not sent again at a newer version: its client decided for the one that it had seen",
    `${refused}, and the next was accepted`,
  );
}

function likely(text: string, because: string): Rule {
  return { certainty: "likely", text, because };
}

function byRole(
  finding: Finding & { readonly served: PairedOperation | null },
  serving: Serving | null,
  missing: readonly string[],
): Rule | null {
  const { culprit, served } = finding;
  // How a client interprets its responses does not depend on leadership.
  if (culprit === null || serving === null || finding.class === "wrong-error") return null;
  if (served === null || served.outcome !== "ok") return null;
  const { node, term, successor, role } = serving;
  const isOld = finding.class === "stale-read" || finding.class === "non-monotonic-read";
  if (isDeposed(serving) && successor !== null) {
    const because = `${node} answered as leader of term ${term} while ${successor.node} led term ${successor.term}`;
    return isRead(served)
      ? likely(
          "a leader confirms with a majority that it still leads before it answers a read (Raft paper §8; ReadIndex)",
          because,
        )
      : likely(
          "a leader answers a write only once a majority has it on disk (Raft paper §5.3)",
          because,
        );
  }
  if (!isOld) return null;
  if (role !== "leader") {
    return likely(
      "only a leader that is confirmed by a majority answers reads (Raft paper §8)",
      `${node} was a ${role}`,
    );
  }
  // If a trace is missing, another node may also have led, so the new leader may not be the cause.
  return missing.length === 0 ? ofNewLeader(serving, culprit.call) : null;
}

/** Returns null if the leader was not new, or had committed an entry of its own term before the call. */
function ofNewLeader(serving: Serving, asked: number): Rule | null {
  const { node, term, since, committedAt, restartedAt } = serving;
  if (asked - since >= freshNs || (committedAt !== null && committedAt <= asked)) return null;
  const restarted = restartedAt === null ? "" : ", after it had been started again,";
  return likely(
    "a new leader commits an entry of its own term before it answers reads (Raft paper §8)",
    `${node} had become leader of term ${term}${restarted} shortly before, and its trace shows no entry of that term committed by then`,
  );
}

/** The guarantees that a client gives its caller, by outcome. */
const promisesOf: Readonly<Record<PairedOperation["outcome"], string>> = {
  ok: "a client reports success only if a copy of its request was acknowledged",
  fail: "a client reports a refusal only if no copy of its request can have taken effect",
  info: "a client leaves an outcome open only while no copy of its request was acknowledged or refused for good",
};

/** Whether the nodes left traces, whether those satisfy the Raft invariants, and which requests were retried. */
type Circumstances = {
  readonly hasRoles: boolean;
  readonly raftHeld: boolean;
  readonly copies: Copies | undefined;
};

/** Rules that apply to any store. */
function byClass(finding: Finding, known: Circumstances): Rule | null {
  switch (finding.class) {
    case "duplicate":
      // If the request was sent only once, a retry cannot explain its double execution.
      return copiesClause(finding, known.copies) === ""
        ? null
        : likely(
            "a request that is sent again is executed once: the state machine knows what it has done for a session (Raft paper §8)",
            "the element was appended by one request only",
          );
    case "broken-lock":
      return finding.culprit?.f === "write"
        ? likely(
            "a resource refuses a token older than the newest it has seen (fencing)",
            "an older token was taken after a newer one",
          )
        : likely(
            "a lock has one holder at a time, and only its holder gives it up",
            holdersClause(finding),
          );
    case "wrong-error":
      return ruleOfReport(finding.culprit, known.copies);
    case "torn-read":
      return likely(
        "a read looks at the value and the version of a key in one step",
        "the value is of one write, and the version of another",
      );
    case "dirty-read":
      return ruleOfRefusedWrite(finding.rival, known.copies);
    case "stale-write":
      // A cluster may have lost its state for the key.
      return known.hasRoles && !known.raftHeld
        ? null
        : likely(
            "a put takes effect only at the version that it names",
            "it was accepted when the key had moved on from that version",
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
function ruleOfReport(reported: PairedOperation | null, copies: Copies | undefined): Rule | null {
  if (reported === null || (reported.outcome === "fail" && !isInDoubt(reported, copies))) {
    return null;
  }
  return likely(
    promisesOf[reported.outcome],
    "the client reported what the answers to its copies did not let it know",
  );
}

/** The rule for a write that was read although the store, or only its client, reported it as rejected. */
function ruleOfRefusedWrite(
  write: PairedOperation | null,
  copies: Copies | undefined,
): Rule | null {
  if (write === null) return null;
  if (isInDoubt(write, copies)) {
    return likely(promisesOf.fail, `a copy of ${who(write)}'s request may have taken effect`);
  }
  return refusals.has(write.error ?? "")
    ? likely("what was refused takes no effect", "the value is that of a refused write")
    : null;
}

/** Errors that a store returns only for a write that it did not apply. */
const refusals: ReadonlySet<string> = new Set([
  "ErrVersion",
  "ErrNoKey",
  "ErrSession",
  "not-leader",
]);

function isInDoubt(operation: PairedOperation, copies: Copies | undefined): boolean {
  return copiesOf(operation, copies).some(({ outcome }) => outcome !== "refused");
}

function holdersClause({ culprit, rival }: Finding): string {
  return culprit?.f === "acquire" && rival?.f === "acquire"
    ? `${who(rival)} and ${who(culprit)} were both granted it`
    : "what was answered does not fit who holds it";
}

function byContents(finding: Finding, { hasRoles, raftHeld }: Circumstances): Rule | null {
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
  if (finding.class === "phantom") return ruleOfPhantom(seen, rival);
  if (versionKnown(culprit) !== versionKnown(rival)) return null;
  return overlapOf(culprit, rival) > 0 && !isRead(culprit) && !isRead(rival)
    ? likely(
        "a put takes effect only at the version that it names; check and store are one step",
        "one version was made twice, by calls that were under way at a time",
      )
    : likely("a put takes effect only at the version that it names", "one version was made twice");
}

/** The rule for a value read at a version that its put cannot have created. Null if it was merely read too early. */
function ruleOfPhantom(seen: Versioned, put: PairedOperation): Rule | null {
  const named = isRead(put) ? undefined : asVersioned(put.input)?.version;
  if (named === undefined || seen.version === named + 1) return null;
  return seen.version === named
    ? likely(
        "a put makes the version after the one that it names, of an absent key version 1",
        `the value of ${who(put)}'s put was read at version ${named}, the one that the put names`,
      )
    : likely(
        "a put takes effect only at the version that it names",
        "the value is that of a put which names another version",
      );
}
