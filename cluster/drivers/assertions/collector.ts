import { appendFile, mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  type AssertionCollector,
  assertionFolder,
  assertionVariable,
} from "../../interfaces/assertions.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { createWorkspace } from "../process/workspace.ts";
import { OutputFolder, type RecordsBySource } from "./output-folder.ts";

// Saves the assertions that nodes and client programs write with an Antithesis SDK, as one file per source in the run's folder.

/** A folder into which SDKs write, on this machine or in a volume. */
export type AssertionOutput = {
  /** The environment that makes an SDK write there under this name. */
  envOf(name: string): Readonly<Record<string, string>>;
  /** Call it before each start of a node. Never rejects, because `finish` reports what went wrong. */
  sweep(): Promise<void>;
  /** `offsetNs` converts the records' times to this machine's monotonic clock. */
  finish(): Promise<{ readonly records: RecordsBySource; readonly offsetNs: number }>;
};

/** For processes on this machine. Adds the folder's removal to `cleanUps`. */
export async function openLocalOutput(
  run: string,
  cleanUps: (() => unknown)[],
): Promise<AssertionOutput> {
  const workspace = await createWorkspace(run);
  const output = new OutputFolder(workspace);
  cleanUps.push(() => rm(workspace, { recursive: true, force: true }), output.close);
  return {
    envOf: (name) => ({ [assertionVariable]: join(workspace, `${name}.jsonl`) }),
    sweep: async () => output.sweep(),
    finish: async () => ({ records: output.finish(), offsetNs: 0 }),
  };
}

/** `originNs` is the start of the run on this machine's monotonic clock. */
export function createCollector(
  outputs: { readonly nodes: AssertionOutput; readonly clients: AssertionOutput },
  originNs: number,
): AssertionCollector {
  let programs = 0;

  async function save(folder: string, output: AssertionOutput): Promise<void> {
    const { records, offsetNs } = await output.finish();
    for (const [source, ofSource] of Object.entries(records)) {
      const lines = ofSource.map((record) => {
        const shifted = { ...record, mono: Math.round(record.mono + offsetNs - originNs) };
        // Before the encoding, because `details` is JSON already and a secret in it would be escaped twice.
        return JSON.stringify(shifted, (_, at) => (typeof at === "string" ? hideSecrets(at) : at));
      });
      // A supporting service may be named `clients`, too.
      await appendFile(join(folder, `${source}.jsonl`), `${lines.join("\n")}\n`);
    }
  }

  return {
    programEnv: () => outputs.clients.envOf(`clients@${++programs}`),
    async save(runDir) {
      const folder = join(runDir, assertionFolder);
      await mkdir(folder, { recursive: true }).catch(() => {});
      for (const output of new Set(Object.values(outputs))) {
        await save(folder, output).catch((error: unknown) =>
          writeFile(join(folder, "collector.error"), `${String(error)}\n`).catch(() => {}),
        );
      }
    },
  };
}
