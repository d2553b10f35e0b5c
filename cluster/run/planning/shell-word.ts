export { shellWord } from "../../../reports/wording/pasteable.ts";
