import type { BugRepro, Call, ReproHarness } from "../../../../interfaces/bug-repro.ts";

/** Builds a repro with conditional puts. It starts when n2 is primary, n3 is its backup, and one put has completed. */
export function withBackup(script: (stage: ReproHarness) => void): BugRepro {
  return {
    shows: "anomaly",
    nodes: 3,
    model: "versioned-kv",
    script(stage) {
      stage.leads("n2");
      // Enough time for n3 to join.
      stage.run(1000);
      stage.ok(put(stage, "n2", "first", 0));
      script(stage);
    },
  };
}

export function put(
  stage: ReproHarness,
  node: string,
  value: string,
  version: number,
  timeoutMs = 1000,
): Call {
  return stage.client([node], timeoutMs).begin("put", { value, version });
}

export function get(stage: ReproHarness, node: string): Call {
  return stage.client([node]).begin("get");
}

/** Reads from n3 once n2 is gone. */
export function readWithoutN2(stage: ReproHarness): void {
  stage.kill("n2");
  stage.join();
  stage.leads("n3");
  stage.ok(get(stage, "n3"));
}

/** Isolates n2, so that n3 takes over. */
export function takeOver(stage: ReproHarness): void {
  stage.split(["n1", "n3"], ["n2"]);
  stage.leads("n3");
}
