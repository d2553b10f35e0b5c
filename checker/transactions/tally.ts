import { Findings } from "../checkers/evidence/findings.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import { type AnomalyName, excludedBy } from "./anomalies.ts";
import { fallWith, has, type Level, type LevelSet, uncheckable } from "./levels.ts";
import type { TransactionOptions } from "./parse-options.ts";

/** The maximum number of anomalies explained per name. */
const explainedMax = 10;

/** Collects anomalies and the levels that they exclude. Only those that violate the requested level are explained. */
export class Tally {
  readonly counts: Map<AnomalyName, number> = new Map();
  readonly findings: Findings = new Findings(explainedMax);
  /** The anomalies that would have violated the requested level, had they not been allowed. */
  readonly allowed: Set<AnomalyName> = new Set();
  /** The isolation levels that some anomaly excludes. */
  fallen: LevelSet = 0;
  /** The levels that need more than the history records. */
  readonly unchecked: LevelSet;
  readonly #options: TransactionOptions;

  constructor(options: TransactionOptions) {
    this.#options = options;
    this.unchecked = uncheckable(options.knownOrder ?? "real-time");
  }

  /** Whether a level can be checked and is not excluded yet. */
  isOpen(level: Level): boolean {
    return !has(this.fallen | this.unchecked, level);
  }

  /** Whether an anomaly that excludes these levels would be the first to violate the requested one. */
  needs(excludes: readonly Level[]): boolean {
    return this.findings.count === 0 && has(fallWith(excludes), this.#options.consistency);
  }

  /** Excludes levels without naming an anomaly. */
  exclude(excludes: readonly Level[]): void {
    this.fallen |= fallWith(excludes) & ~this.unchecked;
  }

  add(
    name: AnomalyName,
    explain: (() => Anomaly) | null,
    excludes: readonly Level[] = excludedBy[name],
  ): void {
    const { consistency, allow = [] } = this.#options;
    const fallen = fallWith(excludes) & ~this.unchecked;
    if (fallen === 0) return;
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    this.fallen |= fallen;
    if (!has(fallen, consistency)) return;
    if (allow.includes(name)) this.allowed.add(name);
    else if (explain !== null) this.findings.add(name, explain);
  }
}
