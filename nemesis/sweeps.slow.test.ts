import { runFullSweeps } from "../checker/testing/sweeps.ts";

// Runs the tests that use `sweepSize` at their full size.

runFullSweeps();
await import("./actor/lasting-effects.test.ts");
await import("./actor/nemesis.test.ts");
await import("./faults/contract.test.ts");
