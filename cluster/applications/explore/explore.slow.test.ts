import t from "tap";
import { exploreWallets, walletStore } from "./testing/explore-wallets.ts";
import { documentStore, survey } from "./testing/survey.ts";
import { walletChoices } from "./testing/wallets.ts";

t.test("10,000 generated applications get no wrong verdict", { timeout: 0 }, async (t) => {
  const outcomes = survey(documentStore(t), 1, 10_000);
  for (const [outcome, seeds] of Object.entries(outcomes)) t.comment(`${outcome}: ${seeds.length}`);

  for (const wrong of [
    "legal: invalid",
    "legal: server error",
    "legal: unknown",
    "legal: vacuous",
    "failing: invalid",
    "failing: valid",
    "exposed: valid",
  ])
    t.same(outcomes[wrong], undefined, wrong);
});

t.test("faults find each planted bug, and nothing else", { timeout: 0 }, async (t) => {
  const system = walletStore(t);
  const only = ["open@calls", "buy@calls", "buy@kills", "close@calls"];
  for (const bug of walletChoices.bug)
    for (const onError of walletChoices.onError)
      for (const feed of walletChoices.feed)
        for (const hasDrained of walletChoices.hasDrained) {
          const shape = {
            bug,
            onError,
            feed,
            hasDrained,
            cacheMs: walletChoices.cacheMs[feed === "list" ? 1 : 0],
          };
          // Without `drained`, an order that stays paid only has a state that no control has.
          const isOpen = bug.startsWith("flags") || (bug === "loses the job" && !hasDrained);
          const due = bug === "" ? "valid" : isOpen ? "unknown" : "invalid";
          t.equal(exploreWallets(system, shape, { only }).verdict, due, JSON.stringify(shape));
        }
});
