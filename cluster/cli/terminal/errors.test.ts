import { writeFileSync } from "node:fs";
import { Worker } from "node:worker_threads";
import t from "tap";
import { WorkloadError } from "../../../workloads/src/yaml/workload-error.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import { errorExitCode, formatError, sent } from "./errors.ts";

const environment = 69;

/** The operating system's error for a full disk. */
function fullDisk(): unknown {
  try {
    writeFileSync("/dev/full", "x");
    return null;
  } catch (error) {
    return error;
  }
}

t.test(
  "a full disk is an environment failure, reported with a remedy",
  { skip: fullDisk() === null && "no /dev/full here" },
  (t) => {
    const cause = fullDisk();
    const told = new ClusterError("E_DISK", "the history cannot be written", {}, { cause });
    for (const error of [cause, told]) {
      t.equal(errorExitCode(error), environment);
      t.match(formatError(error), /no space left on device.*\n.*Free some disk space/);
    }
    t.end();
  },
);

t.test("the first of several errors decides the exit code, and all are printed", (t) => {
  const full = new ClusterError("E_DOCKER", "no space left on device");
  const several = new AggregateError([full, new Error("boot 1 was not removed")], "both");

  t.equal(errorExitCode(several), environment);
  t.equal(formatError(several), "error: no space left on device\nerror: boot 1 was not removed");
  t.end();
});

t.test("an error from another thread keeps its kind", async (t) => {
  const script = `
    class ClusterError extends Error { name = "ClusterError"; code = "E_DISK"; }
    throw new ClusterError("the disk is full");`;
  const error = await new Promise((resolve) => {
    new Worker(script, { eval: true }).on("error", resolve);
  });

  t.equal(errorExitCode(error), environment);
});

t.test("an unexpected error is an internal error", (t) => {
  t.equal(errorExitCode(new TypeError("undefined is no function")), 70);
  t.equal(errorExitCode(new InputError("--seed takes a number")), 64);
  t.end();
});

t.test("each problem of a file has the error prefix", async (t) => {
  const problems = [1, 2].map((line) => ({
    file: "w.yaml",
    line,
    column: 3,
    message: "a\n  hint",
  }));
  t.equal(
    formatError(new WorkloadError(problems)),
    "error: w.yaml:1:3: a\n  hint\nerror: w.yaml:2:3: a\n  hint",
  );
});

t.test("an error from another thread keeps its text and its exit code", async (t) => {
  const error = new AggregateError([new ClusterError("E_DOCKER", "no network"), new Error("left")]);
  const received = structuredClone(sent(error));
  t.same([formatError(received), errorExitCode(received)], [formatError(error), environment]);
});

t.test("an error about a file names it once", async (t) => {
  t.equal(formatError(new InputError("it is empty"), "a.edn"), "error: a.edn: it is empty");
  t.equal(formatError(new InputError("cannot read a.edn"), "a.edn"), "error: cannot read a.edn");
});
