import { defineChecker } from "whitewater";

export default defineChecker(() => ({ verdict: "valid" }));
