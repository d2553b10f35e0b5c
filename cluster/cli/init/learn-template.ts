import { setMaxListeners } from "node:events";
import { writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { models } from "porcupine-ts";
import { stringify } from "yaml";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { InferredOperations } from "../../applications/init/application-template.ts";
import { formatYaml } from "../../applications/init/format-steps.ts";
import {
  type LearnOptions,
  learnOperations,
} from "../../applications/init/learn/learn-operations.ts";
import { openLiveClient } from "../../applications/init/learn/live-client.ts";
import type { Login } from "../../applications/init/openapi/login.ts";
import { readDescription } from "../../applications/init/openapi/read-description.ts";
import { verifyRecording } from "../../applications/init/recording/verify-recording.ts";
import type { Template } from "../../applications/init/template.ts";
import { InputError } from "../../interfaces/errors.ts";
import { readExtended } from "../../systems/merge-files.ts";
import { readSystem } from "../../systems/read-system.ts";
import { runningPlaces } from "../../systems/running-nodes.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { driverOf, withTrial } from "../commands/try.ts";
import { bootSystem, whileHealthy } from "../commands/try-cluster.ts";
import type { AccessFlags } from "../kubernetes-access.ts";
import { exitCodes } from "../terminal/exit-code.ts";
import { createOutput } from "../terminal/output.ts";

export type LearnFlags = AccessFlags & {
  readonly openapi?: string;
  readonly har?: string;
  readonly paths?: readonly string[];
  readonly learn?: boolean;
  readonly extends?: string;
};

const ping = '\noperations:\n  ping: { readOnly: true, http: "GET /" }\n';

/** Starts the application as `try` does, and returns the template with what it has learned. Undefined after Ctrl-C. */
export async function learnTemplate(
  templateOf: (inferred: InferredOperations) => Template,
  recordedHost: string | undefined,
  flags: LearnFlags,
): Promise<Template | undefined> {
  const { openapi = "", har, paths = [], extends: base } = flags;
  const learn: (options: LearnOptions) => Promise<InferredOperations> =
    har === undefined ? learnOperations.bind(null, readDescription(openapi)) : verifyRecording(har);
  const given = base === undefined ? {} : mappingIn(readExtended(base).value);
  if (runningPlaces(given))
    throw new InputError(
      `--learn never writes to an existing cluster. Remove \`nodes\` from ${base}`,
    );
  const output = createOutput({});

  function extended(inferred: InferredOperations) {
    const template = templateOf(inferred);
    const fill = (text: string, file: string) => {
      const own = template.fill?.(text, file) ?? text;
      const head =
        base === undefined || /^extends:/m.test(own)
          ? ""
          : stringify({ extends: relative(dirname(file), base) });
      return head + ("entry" in given ? own.replace(/^(#.*\n)*entry:.*\n/m, "") : own);
    };
    return { ...template, fill };
  }

  let learned: InferredOperations | undefined;
  process.exitCode = await withTrial(undefined, output, async (trial) => {
    function systemWith({ users, headers }: Login) {
      const file = join(trial.runDir, "draft.yaml");
      const draft = {
        login: formatYaml({ users, headers }),
        operations: undefined,
        leftOut: "",
        advice: [],
        ...(recordedHost && { recordedHost }),
      };
      writeFileSync(file, extended(draft).fill(ping, file));
      return readSystem(file, new Map(Object.entries(models)));
    }
    const systemFile = systemWith({});
    const system = systemFromFile(systemFile);
    const { deployment } = systemFile;
    const booted = await bootSystem(systemFile, await driverOf(systemFile, flags, output), trial);
    await whileHealthy(booted, { ...trial, system, stage: "the learning" }, async (signal) => {
      setMaxListeners(0, signal);
      learned = await learn({
        paths,
        given,
        open: (login) => openLiveClient(systemWith(login), booted.env, signal),
        hasKeptStore: deployment.kind === "local" && Object.keys(deployment.stores).length > 0,
        startMs: systemFile.timeouts.startMs,
        onProgress: output.progress,
      });
    }).finally(booted.close);
    output.note(`the application's logs are in ${relative(".", trial.runDir)}`);
    return learned?.hasFailed ? exitCodes.unknown : exitCodes.valid;
  });
  return learned && extended(learned);
}
