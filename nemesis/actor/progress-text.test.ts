import t from "tap";
import type { NemesisLine } from "../verdict/fault-records.ts";
import { progressText } from "./progress-text.ts";

function line(f: NemesisLine["f"], value: object): NemesisLine {
  return { process: "nemesis", type: "info", f, value } as NemesisLine;
}

t.test("a progress line names the action and its nodes, without JSON", async (t) => {
  const skew = { n1: { offsetMs: -80 }, others: ["n3", "n4"] };
  const lines = [
    line("inject", { id: "kill-1", fault: "kill", targets: ["n1"], detail: {} }),
    line("inject", { id: "clock-1", fault: "clock", targets: ["n1", "n2"], detail: skew }),
    line("injected", { id: "kill-1" }),
    line("healed", { id: "kill-1" }),
    line("healed", { id: "clock-1" }),
    line("healed", { id: "kill-1", error: "no such container" }),
    line("judge", { id: "kill-1", healed: false, evidence: "n1 is down" }),
    line("judge", { id: "clock-1", healed: true }),
    line("skip", { id: "pause-1", fault: "pause", reason: "no leader" }),
  ];
  t.strictSame(
    lines.flatMap((one) => progressText(one, lines) ?? []),
    [
      "kill n1",
      "clock n1, n2 n1.offsetMs=-80 others=n3,n4",
      "restart n1",
      "heal clock n1, n2",
      "cannot heal kill n1: no such container",
      "kill n1 is still in effect after it was healed: n1 is down",
      "skip pause: no leader",
    ],
  );
});

t.test("a partition between groups shows its sides", async (t) => {
  const cut = ["n3", "n4"].flatMap((node) => [
    { from: "n2", to: node },
    { from: node, to: "n2" },
  ]);
  const targets = ["n2", "n3", "n4"];
  const inject = line("inject", { id: "p", fault: "partition", targets, effect: { cut } });
  t.equal(progressText(inject, [inject]), "partition n2 / n3, n4");
});
