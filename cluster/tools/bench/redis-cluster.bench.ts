import { timeDefaultRun } from "./time-default-run.ts";

await timeDefaultRun("redis-cluster", "invalid");
