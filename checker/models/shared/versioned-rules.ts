import { effects, type Rule, type RuleForm, tests } from "../../contracts/rule-form.ts";
import { forms, type Operations, outcomes } from "../../history/operations.ts";

const { ok, refused } = outcomes;

/**
 * `get` and conditional `put` as rules, which the search runs in place of `step`. The state is the pair (value id, version). A
 * rule compares the state with (`a`, `b`), or only its version with `b`, and has the effect `onHit` if they match and `onMiss`
 * otherwise. A history can be expressed as these rules only if all its arguments and results are versioned values.
 */
export const versionedRules: RuleForm = {
  rises: true,
  prepare(operations) {
    const { f, functions, outcome, input, output, error, errors } = operations;
    const get = functions.indexOf("get");
    const noKey = errors.indexOf("ErrNoKey");
    if (!isVersioned(operations, get)) return null;
    return (row, rule) => {
      const end = outcome[row];
      if (f[row] === get) {
        rule.test = end === ok ? tests.state : end === refused ? tests.second : tests.none;
        rule.a = end === ok ? (output.a[row] ?? 0) : 0;
        rule.b = end === ok ? (output.b[row] ?? 0) : 0;
        rule.onHit = effects.stay;
        rule.onMiss = end === ok || end === refused ? effects.impossible : effects.stay;
        return;
      }
      const version = input.b[row] ?? 0;
      if (end === refused) {
        writeRefused(rule, version, error[row] === noKey);
        return;
      }
      rule.test = tests.second;
      rule.b = version;
      rule.onHit = effects.set;
      rule.onMiss = end === ok ? effects.impossible : effects.stay;
      rule.setA = input.a[row] ?? 0;
      rule.setB = version + 1;
    };
  },
  describe: ({ values }, a, b) => (b === 0 ? "absent" : `${values.text(a)} at version ${b}`),
};

/** `ErrNoKey` means that the key is absent. Any other rejection means that it exists with another version. */
function writeRefused(rule: Rule, version: number, sawNone: boolean): void {
  if (!sawNone) {
    rule.test = tests.secondOrZero;
    rule.b = version;
    rule.onHit = effects.impossible;
    rule.onMiss = effects.stay;
    return;
  }
  rule.test = tests.second;
  rule.b = 0;
  rule.onHit = version === 0 ? effects.impossible : effects.stay;
  rule.onMiss = effects.impossible;
}

function isVersioned({ count, f, input, output, outcome }: Operations, get: number): boolean {
  for (let row = 0; row < count; row++) {
    if (f[row] !== get) {
      // The version plus one must also fit.
      if (input.form[row] !== forms.versioned || input.b[row] === 0x7fff_ffff) return false;
    } else if (outcome[row] === ok && output.form[row] !== forms.versioned) return false;
  }
  return true;
}
