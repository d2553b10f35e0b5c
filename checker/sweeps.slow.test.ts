import { runFullSweeps } from "./testing/sweeps.ts";

// Runs the tests that use `sweepSize` at their full size.

runFullSweeps();
await import("./checkers/soundness.test.ts");
await import("./contracts/define-model.test.ts");
await import("./formats/bad-input.test.ts");
await import("./formats/json-lines-reader.test.ts");
await import("./formats/same-verdict.test.ts");
await import("./linearizability/certify.test.ts");
await import("./linearizability/engines.test.ts");
await import("./linearizability/fast-paths/fast-paths.test.ts");
await import("./references.test.ts");
await import("./streaming/history-stream.test.ts");
await import("./trials/decide/table.test.ts");
