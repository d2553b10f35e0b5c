// `porcupine-ts/internal`: what only Whitewater needs. Any release may change or remove these exports.
export { isSameJson } from "./base/json.ts";
export { lagNsMax } from "./linearizability/count-lost-writes.ts";
export { diagnose } from "./reasons/diagnose.ts";
export { countsOf } from "./reasons/elements.ts";
export { suspectsIn } from "./trials/conclude/findings.ts";
export { otherRows } from "./trials/conclude/other-rows.ts";
export type { Suspect } from "./trials/conclude/shown-calls.ts";
export { describePair } from "./trials/conclude/words.ts";
export { requestName } from "./trials/decide/result-names.ts";
export { table as differenceRows } from "./trials/decide/table.ts";
export {
  type Actor,
  actorName,
  exactName,
  familyOf,
  type Hold,
  orderName,
  partsOfName,
  type Role,
  replaysOf,
  responsePrefix,
  roleOf,
  type Scenario,
  type ScenarioName,
  type Schedule,
  writesOf,
} from "./trials/lines.ts";
export { suggests } from "./trials/normalize/names.ts";
export { changeOf } from "./trials/normalize/places.ts";
export { hasTime } from "./trials/normalize/states.ts";
