import { Ajv } from "ajv";
import t from "tap";
import { hostileRun } from "../testing/hostile-run.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import { generateResultSchema } from "./generate-result-schema.ts";
import { resultSchema } from "./result-schema.ts";

const ajv = new Ajv({
  strict: true,
  allowUnionTypes: true,
  inlineRefs: false,
  code: { optimize: false },
});
const validate = ajv.compile(resultSchema);
const { result } = syntheticRun({ verdict: "invalid", operations: 400 });

t.test("the published schema is current (run npm run schemas to update it)", async (t) => {
  const { $comment: _, ...published } = resultSchema;
  t.same(published, generateResultSchema());
});

t.test("results match the schema, and wrongly typed or missing fields do not", async (t) => {
  for (const one of [result, hostileRun().result]) {
    t.ok(validate(JSON.parse(JSON.stringify(one))), ajv.errorsText(validate.errors));
  }
  for (const spoilt of [
    { ...result, verdict: "green" },
    { ...result, seed: "7" },
    { ...result, seed: -1 },
    { ...result, driver: "cloud" },
    { ...result, checks: [{ checker: "linearizable" }] },
    { ...result, whitewater: 2 },
  ]) {
    t.notOk(validate(spoilt));
  }
  for (const field of Object.keys(result)) {
    const { [field as "run"]: _, ...rest } = result;
    t.notOk(validate(rest), `without ${field}`);
    t.ok(field in (resultSchema["properties"] as object), `${field} is described`);
  }
});
