// An outage damages the whole application, so only a fresh boot can show whether it recurs.
//
// It is a finding if it follows the same fault or pair in two boots, once with no other suspect. Some boot must also have worked for
// twice as many trials. That is the control: a quota of 20 requests would end every boot at the same point.
// A later outage of that kind after a similar fault has the same cause, and needs no boots of its own.
import { causeOf, type OutageLine, type RestartLine, type Trial } from "./lines.ts";

/** One suspect of an outage: a trial of `explore` that may have caused it. `length` is the number of trials in its boot. */
type Suspicion = OutageLine & { readonly trial: Trial; readonly length: number };
type Recurrence = Suspicion & { readonly count: number };

export class Outages {
  /** The exits after which a service's `restart` policy restarted it, so that `explore` needed no fresh boot. */
  readonly restarts: RestartLine[] = [];
  readonly #trials: ReadonlyMap<number, Trial>;
  readonly #familyOf: (trial: Trial) => string;
  readonly #lines: OutageLine[] = [];
  readonly #suspicions: Suspicion[] = [];
  /** The most trials after which a boot still worked. */
  #longest = 0;

  constructor(trials: ReadonlyMap<number, Trial>, familyOf: (trial: Trial) => string) {
    this.#trials = trials;
    this.#familyOf = familyOf;
  }

  add(line: OutageLine): void {
    const length = this.#sinceBoot(line.lastTrial);
    for (const trial of line.suspects.flatMap((id) => this.#trials.get(id) ?? []))
      this.#suspicions.push({ ...line, trial, length });
    this.#lines.push(line);
  }

  noteWorking(trial: number): void {
    this.#longest = Math.max(this.#longest, this.#sinceBoot(trial));
  }

  /** For each cause and kind that recurred, the shortest boot that had no other suspect. */
  recurring(): Recurrence[] {
    const alike = Map.groupBy(this.#suspicions, ({ kind, trial }) => `${kind} ${causeOf(trial)}`);
    return [...alike.values()].flatMap((all) => {
      const [alone] = all
        .filter((one) => one.suspects.length === 1)
        .sort((a, b) => a.length - b.length);
      return alone && all.length > 1 ? { ...alone, count: all.length } : [];
    });
  }

  proven(): Recurrence[] {
    return this.recurring().filter(({ length }) => 2 * length <= this.#longest);
  }

  /** The outages with one suspect that are like one in `found`, but follow another fault. */
  similar(found: readonly Recurrence[] = this.proven()): Recurrence[] {
    const keyOf = ({ kind, service, trial }: Suspicion) =>
      [kind, service, this.#familyOf(trial)].join();
    return this.#notCausedBy(found)
      .filter((one) => one.suspects.length === 1 && found.map(keyOf).includes(keyOf(one)))
      .map((one) => ({ ...one, count: 1 }));
  }

  /** The suspects of the outages that nothing in `found` explains, the latest first. */
  unexplained(found: readonly Recurrence[] = this.proven()): Suspicion[] {
    return this.#notCausedBy([...found, ...this.similar(found)]).reverse();
  }

  /** The families of faults that have brought a service down more than once. */
  fatalFamilies(): string[] {
    const restarted = this.restarts.flatMap(({ after = -1 }) => this.#trials.get(after) ?? []);
    const twice = [...Map.groupBy(restarted, this.#familyOf)].filter(([, all]) => all.length > 1);
    const recurring = this.recurring().map(({ trial }) => this.#familyOf(trial));
    return [...recurring, ...twice.map(([family]) => family)];
  }

  /** Describes an outage in a boot that has had only controls. */
  unprovoked(): string | undefined {
    const line = this.#lines.find(({ suspects }) => suspects.length === 0);
    return line && `without any race or fault, ${line.reason}`;
  }

  /** Describes an unexplained outage. */
  doubt(): string | undefined {
    const [open] = this.unexplained();
    return this.unprovoked() ?? (open && describeSuspicion(open));
  }

  bootsWith(cause: string): number {
    const own = [...this.#trials.values()].filter(
      (one) => causeOf(one) === cause && (one.fault ? one.trace : !one.isControl),
    );
    return new Set(own.map(({ id }) => this.#lines.findIndex((one) => id <= one.lastTrial))).size;
  }

  #notCausedBy(found: readonly Recurrence[]): Suspicion[] {
    const causes = found.map(({ trial }) => causeOf(trial));
    const explained = this.#suspicions.filter(({ trial }) => causes.includes(causeOf(trial)));
    return this.#suspicions.filter(
      ({ suspects }) => !explained.some(({ trial }) => suspects.includes(trial.id)),
    );
  }

  #sinceBoot(trial: number): number {
    return trial - (this.#lines.at(-1)?.lastTrial ?? 0);
  }
}

export function describeSuspicion({ trial, reason }: Suspicion): string {
  return `after ${causeOf(trial)}, ${reason}, but no fresh start of the system confirmed that cause`;
}
