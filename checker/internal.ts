// `porcupine-ts/internal`: what only Whitewater needs. Any release may change or remove these exports.
export { otherRows } from "./trials/conclude/other-rows.ts";
export { table as differenceRows } from "./trials/decide/table.ts";
export {
  exactName,
  familyOf,
  type Hold,
  orderName,
  partsOfName,
  replaysOf,
  type Scenario,
  type Schedule,
} from "./trials/lines.ts";
export { suggests } from "./trials/normalize/names.ts";
