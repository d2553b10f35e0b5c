import type { Op } from "porcupine-ts";
import t from "tap";
import { checkPhases } from "./check-phases.ts";
import { unlessLockedOut } from "./lockouts.ts";

const refused = "s.yaml:1:1: the login was refused: check the account. The response was 401 locked";

// These histories have only sentences, as those of earlier releases do.
/** The errors and sessions of the load, the errors of the unserved operations, whether the accounts are fixed, and the verdict. */
const cases: [(string | number)[], string[], boolean, string][] = [
  [[1, refused], [refused], true, "unknown"],
  [[1], [refused.replace("401", "200")], true, "unknown"],
  [[1, refused.replace("401", "302")], ["logged out: 302"], true, "unknown"],
  [[1], ["login failed: 429 too many attempts"], true, "unknown"],
  [[1, refused, 1], ["422 no active admin"], true, "unknown"],
  [[1, refused], ["its prerequisite open ended with 403"], true, "unknown"],
  [[1, refused], ["408 too slow"], true, "invalid"],
  [[1, refused, 2], ["422 no active admin"], true, "invalid"],
  [[1, refused, "login failed: 500"], ["422 no active admin"], true, "invalid"],
  [[1], ["422 no active admin"], true, "invalid"],
  [[1, refused], [refused, "500"], true, "invalid"],
  [[1, refused], ["login failed: 503"], true, "invalid"],
  [[1, refused], ["login failed: timeout"], true, "invalid"],
  [[1, refused], ["login failed: 404 no route"], true, "invalid"],
  [[1, refused, 2, refused], [refused], true, "invalid"],
  [[1, refused], [refused], false, "invalid"],
];

for (const [load, errors, hasFixedAccounts, verdict] of cases) {
  const unserved = errors.map((error) => ({ f: "post", node: "n1", error }));
  const line = (f: string, value: object) => ({ process: "nemesis", type: "info", f, value });
  const ops = [
    line("warm-up", { hasPassed: true }),
    ...load.map((one) =>
      typeof one === "number"
        ? { type: "ok", session: one, node: "n2" }
        : { type: "fail", error: one, node: "n1" },
    ),
    line("recovered", { withinMs: 1, unserved, hasFixedAccounts }),
  ].map((op, index) => ({ index, time: index, process: 0, f: "post", ...op }) as Op);
  const summary = verdict === "unknown" ? "may have locked" : "did not serve";

  t.match(checkPhases(ops), [{ verdict, summary }], `${errors} after ${load}`);
}

for (const [checker, error, atMs, hasFixedAccounts, verdict] of [
  ["recovery", refused, 15, true, "unknown"],
  ["recovery", refused, 5, true, "invalid"],
  ["recovery", refused, 25, true, "invalid"],
  ["recovery", refused, 15, false, "invalid"],
  ["recovery", "login failed: 503", 15, true, "invalid"],
  ["eventually", refused, 15, true, "invalid"],
] as const) {
  const ops = [
    { process: "nemesis", type: "info", f: "recovered", value: { hasFixedAccounts } },
    { process: 0, type: "fail", f: "post", error, time: atMs * 1e6 },
  ] as never;
  const anomalies = [{ kind: "stuck", since: 10e6 }];
  const check = { checker, verdict: "invalid", anomalies, stats: { withinMs: 10 } };
  t.match(unlessLockedOut(check as never, ops), { verdict }, `${checker}: ${error} at ${atMs}`);
}

t.test("the codes of a history decide, whatever its sentences say", async (t) => {
  function verdictOf(error: string, accessError: Op["accessError"]): string | undefined {
    const unserved = [{ f: "post", node: "n1", error, accessError }];
    const value = { withinMs: 1, unserved, hasFixedAccounts: true, hasAccessErrors: true };
    const line = { index: 0, time: 0, process: "nemesis", type: "info", f: "recovered", value };
    return checkPhases([line as Op])[0]?.verdict;
  }

  t.equal(verdictOf("no entry", "login-rejected"), "unknown");
  t.equal(verdictOf(refused, "login-failed"), "invalid");
  t.equal(verdictOf("500 upstream login failed: 429", undefined), "invalid");
});
