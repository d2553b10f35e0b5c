import t from "tap";
import { ownerLabels, parseOwner } from "./run-labels.ts";
import { currentOwner, judgeOwner, type Owner } from "./run-owner.ts";

t.test("an owner survives a round trip through labels", async (t) => {
  const owner: Owner = {
    machine: "m1/host",
    bootId: "b1",
    pidNamespace: "pid:[1]",
    pid: 100,
    startTime: "5000",
  };
  t.same(parseOwner(ownerLabels(owner)), owner);
});

t.test("foreign labels give an owner whose state is undecidable", async (t) => {
  t.equal(
    judgeOwner(parseOwner({}), currentOwner(), () => "5000"),
    "undecidable",
  );
});
