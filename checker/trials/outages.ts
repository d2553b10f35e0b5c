// An outage damages the whole application, so only a fresh boot can show whether it recurs.
//
// It is a finding if it follows the same fault or pair in two boots, once with no other suspect. Some boot must also have worked for
// twice as many trials. That is the control: a quota of 20 requests would end every boot at the same point.
import { groupBy } from "../base/group-by.ts";
import { causeOf, type OutageLine, type Trial } from "./lines.ts";

/** One suspect of an outage. `length` is the number of trials in its boot. */
type Suspicion = OutageLine & { readonly trial: Trial; readonly length: number };
type Recurrence = Suspicion & { readonly count: number };

export class Outages {
  readonly #trials: ReadonlyMap<number, Trial>;
  readonly #lines: OutageLine[] = [];
  readonly #suspicions: Suspicion[] = [];
  /** The most trials after which a boot still worked. */
  #longest = 0;

  constructor(trials: ReadonlyMap<number, Trial>) {
    this.#trials = trials;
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
    const alike = groupBy(this.#suspicions, ({ kind, trial }) => `${kind} ${causeOf(trial)}`);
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

  /** The suspects of the outages that nothing in `found` explains, the latest first. */
  unexplained(found: readonly Recurrence[] = this.proven()): Suspicion[] {
    const causes = found.map(({ trial }) => causeOf(trial));
    const explained = this.#suspicions.filter(({ trial }) => causes.includes(causeOf(trial)));
    return this.#suspicions
      .filter(({ suspects }) => !explained.some(({ trial }) => suspects.includes(trial.id)))
      .reverse();
  }

  /** Describes an unexplained outage. With `cause`, only one that followed it. */
  doubt(cause?: string): string | undefined {
    const unprovoked = this.#lines.find(({ suspects }) => suspects.length === 0);
    if (unprovoked && cause === undefined) return `without any race or fault, ${unprovoked.reason}`;
    const open = this.unexplained().find(
      ({ trial }) => (cause ?? causeOf(trial)) === causeOf(trial),
    );
    return (
      open && `after ${causeOf(open.trial)}, ${open.reason}, but no fresh boot confirmed that cause`
    );
  }

  bootsWith(cause: string): number {
    const own = [...this.#trials.values()].filter(
      (one) => causeOf(one) === cause && (one.fault ? one.trace : !one.isControl),
    );
    return new Set(own.map(({ id }) => this.#lines.findIndex((one) => id <= one.lastTrial))).size;
  }

  #sinceBoot(trial: number): number {
    return trial - (this.#lines.at(-1)?.lastTrial ?? 0);
  }
}
