import t from "tap";
import { createRandom } from "../../testing/random.ts";
import { sweepSize } from "../../testing/sweeps.ts";
import { exploreGenerated } from "../testing/explore-generated.ts";
import { applicationOf, type Behaviour, behaviours } from "../testing/generated-applications.ts";
import { races } from "../testing/generated-races.ts";
import { table } from "./table.ts";

const all = Object.entries({ ...behaviours, ...races });
const verdicts = { finding: "invalid", undecided: "unknown", warning: "valid" };
const caseOf = (seed: number, among = all) => {
  const [title, behaviour] = among[seed % among.length] as [string, Behaviour];
  return { seed, title, behaviour, application: applicationOf(createRandom(seed)) };
};

t.test("each behaviour gets the result of its row, under any names", async (t) => {
  const [codes, wrong] = [new Set<string>(), [] as string[]];
  const sweep = (some: typeof behaviours, full: number, namings: number) =>
    Array.from({ length: sweepSize(full, namings * Object.keys(some).length) }, (_, seed) =>
      caseOf(seed, Object.entries(some)),
    );
  // The rules on responses use few names.
  for (const { seed, title, behaviour, application } of [
    ...sweep(behaviours, 10_000, 6),
    ...sweep(races, 1000, 2),
  ]) {
    const { verdict, results } = exploreGenerated(application, behaviour);
    const due = behaviour.due(application.names);
    const isAlarm = behaviour.isCorrect ? verdict === "invalid" : verdict === "valid";
    if (
      isAlarm ||
      results[0]?.code !== due ||
      verdict !== (due ? verdicts[table[due].outcome] : "valid")
    )
      wrong.push(`seed ${seed} ${title}: ${verdict}, ${results[0]?.name}`);
    if (due) codes.add(due);
  }
  t.same(wrong.slice(0, 20), []);
  t.same([...codes].sort(), Object.keys(table).sort(), "each row has a case");
});

t.test("the names of its results accept a behaviour, and no other damage", async (t) => {
  for (const [seed, [title, behaviour]] of all.entries()) {
    const { application } = caseOf(seed);
    // An accepted finding may uncover the doubts next to it.
    const baseline: string[] = [];
    for (const _ of [1, 2])
      baseline.push(
        ...exploreGenerated(application, behaviour, { baseline }).results.map(({ name }) => name),
      );
    const { results } = exploreGenerated(application, behaviour, { baseline });
    t.same(
      results.filter(({ outcome }) => outcome !== "accepted"),
      [],
      title,
    );

    const other = behaviours[behaviour.isRace ? "miscounts in a race" : "breaks its promise"];
    if (other && other !== behaviour)
      t.not(exploreGenerated(application, other, { baseline }).verdict, "valid", title);
  }
});

t.test("the lines of an older baseline still accept their results", async (t) => {
  const { application } = caseOf(1);
  const cases = { ...behaviours, ...races };
  for (const [title, line] of Object.entries({
    "skips a secondary list": `best-effort, act, ${application.names.entries}`,
    "keeps the slot of a claim": "started-work, race, active",
    "saves a claim's lock": "shared-field, race, pid",
    "moves a time by hours": "shifted-time, act, ends",
    "accepts the same request twice, where it refuses a second": "double-success, race, act",
  })) {
    const { verdict } = exploreGenerated(application, cases[title] as Behaviour, {
      baseline: [line],
    });
    t.equal(verdict, "valid", title);
  }
});

t.test("an accepted failure accepts no other word, and no new number next to it", async (t) => {
  const { application } = caseOf(1);
  const leaving = (change: object, baseline: string[] = []) =>
    exploreGenerated(
      application,
      { due: () => undefined, world: ({ before }) => ({ ...before, ...change }) },
      { baseline },
    );
  const baseline = leaving({ state: "failed" })
    .results.slice(0, 1)
    .map(({ name }) => name);

  t.same(baseline, [`gave-up, act, ${application.names.state}=failed`]);
  t.same(
    [{ state: "failed" }, { state: "lost" }, { state: "failed", count: 3 }].map(
      (one) => leaving(one, baseline).verdict,
    ),
    ["valid", "unknown", "unknown"],
  );
});

t.test("an accepted finding hides no other damage in its trial", async (t) => {
  const { application } = caseOf(1);
  const losing = behaviours["clears an older value"] as Behaviour;
  const baseline = exploreGenerated(application, losing).results.map(({ name }) => name);
  const verdictWith = (change: object, more = {}) =>
    exploreGenerated(
      application,
      { ...losing, ...more, world: (one) => ({ ...losing.world(one), ...change }) },
      { baseline },
    ).verdict;

  t.equal(verdictWith({}), "valid");
  t.equal(verdictWith({ parts: [] }), "invalid");
  t.equal(verdictWith({}, { followUp: { problem: "status 409" } }), "invalid");
});

t.test("a baseline may name a finding as a campaign does", async (t) => {
  const verdictWith = (name: string) =>
    exploreGenerated(caseOf(1).application, behaviours["loses a value in a race"] as Behaviour, {
      baseline: [name],
    }).verdict;

  t.same(["lost effect, retry:act", "extra data, retry:act"].map(verdictWith), [
    "valid",
    "invalid",
  ]);
});

t.test("a rule that is malformed or names nothing gets a warning", async (t) => {
  const { application } = caseOf(1);
  const accept = [
    `${application.names.state}=failed`,
    "act=partial",
    "stat=failed",
    "pay=partial",
    "a == b",
  ];
  const warned = (isPart: boolean) =>
    exploreGenerated(application, behaviours["rolls back"] as Behaviour, {
      accept,
      isPart,
    }).results.map(({ name }) => name);

  t.same(
    warned(false),
    ["stat=failed", "pay=partial", "a == b"].map((one) => `outdated-setting, ${one}`),
  );
  t.same(warned(true), ["outdated-setting, a == b"]);
});

t.test("the guesses match whole words, and are listed", async (t) => {
  const listed = (count: string) => {
    const { application } = caseOf(1);
    const renamed = { ...application, names: { ...application.names, count } };
    return `${exploreGenerated(renamed, behaviours["rolls back"] as Behaviour).stats?.["guesses"]}`;
  };

  t.match(listed("queued_ms"), "waited or was retried: id, queued_ms");
  t.notMatch(listed("conversions"), "conversions");
});
