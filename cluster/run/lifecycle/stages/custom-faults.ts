import { basename } from "node:path";
import { parse, stringify } from "yaml";
import { type CallModule, customFault } from "../../../../nemesis/custom-fault.ts";
import { mapFaultFiles } from "../../../../workloads/src/fault-files.ts";
import type { Json } from "../../../interfaces/node-env.ts";
import { runCustomFault } from "../../custom-code/run-custom-fault.ts";
import type { RunRequest } from "../../run-request.ts";

/** Registers each custom fault under the name of its file, so that histories and findings do not depend on its folder. */
export function withCustomFaults<Run extends Pick<RunRequest, "workload" | "faults">>(
  run: Run,
): Run {
  const faults = new Map(run.faults);
  const workload = mapFaultFiles(run.workload, ({ file }) => {
    faults.set(basename(file), customFault(basename(file), callerOf(file)));
    return basename(file);
  });
  return { ...run, workload, faults };
}

function callerOf(file: string): CallModule {
  return (name, { timeoutMs, ...input }, { control }, done) =>
    void runCustomFault({ file, name, input }, timeoutMs, control.exec).then(
      (result) => done(null, result as Json),
      ({ message }: Error) => done(new Error(`${basename(file)}: ${name}() failed: ${message}`)),
    );
}

/** The path of each custom fault's copy in the run's folder, by the fault's name. */
export type Copies = ReadonlyMap<string, string>;

export function withCopies<Value>(value: Value, copies: Copies): Value {
  return mapFaultFiles(value, ({ file }) => copies.get(basename(file)) ?? file);
}

export function scheduleWithCopies(text: string, copies: Copies): string {
  return copies.size === 0 ? text : stringify(withCopies(parse(text), copies));
}
