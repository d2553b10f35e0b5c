import t from "tap";
import type { Bug, NodeProgram } from "../../../interfaces/program.ts";
import type { Subject } from "../../../interfaces/subject.ts";
import type { Witness } from "../../../interfaces/witness.ts";
import { runWitness, type WitnessRequest, type WitnessRun } from "../run-witness.ts";

const seedsMax = 8;
/** The maximum number of bugs without a witness. Each needs an argument for why it is equivalent. */
const equivalentMax = 4;

/** Tests that, with one of a few seeds, each witness exposes its bug and finds nothing in the correct build. */
export function testWitnesses<Rules>({
  subject,
  program,
  witnesses,
  chooseElectionTimeouts,
}: {
  readonly subject: Subject;
  readonly program: NodeProgram<Rules>;
  readonly witnesses: Readonly<Record<string, Witness>>;
  readonly chooseElectionTimeouts: WitnessRequest<Rules>["chooseElectionTimeouts"];
}): void {
  for (const [id, witness] of Object.entries(witnesses)) {
    const planted = subject.bugs.find((bug) => bug.id === id);
    if (planted === undefined) throw new RangeError(`${subject.name} has no bug ${id}`);
    const run = (isPlanted: boolean, seed: number): WitnessRun =>
      runWitness({
        witness,
        program,
        subject: {
          ...subject,
          openClient: (isPlanted ? planted.openClient : null) ?? subject.openClient,
        },
        bug: isPlanted ? (planted.bug as Bug<Rules> | null) : null,
        seed,
        chooseElectionTimeouts,
      });

    t.test(`${id}: its reproduction exposes it, and passes on the correct build`, async (t) => {
      let isPlayed = false;
      let isShown = false;
      for (let seed = 1; seed <= seedsMax; seed++) {
        const correct = run(false, seed);
        t.same(correct.findings, [], `seed ${seed}: the correct build`);
        isPlayed ||= correct.isSetUp;
        isShown ||= run(true, seed).findings.some(({ kind }) => kind === witness.shows);
      }
      t.ok(isPlayed, "the correct build runs the whole script");
      t.ok(isShown, `shown by ${witness.shows}`);
    });
  }

  t.test("every bug has a reproduction, or is equivalent to the correct build", async (t) => {
    const without = subject.bugs.filter(({ id }) => !Object.hasOwn(witnesses, id));
    const equivalent = subject.bugs.filter((bug) => bug.equivalent !== null);
    t.same(
      without.map(({ id }) => id),
      equivalent.map(({ id }) => id),
    );
    t.ok(without.length <= equivalentMax);
  });
}
