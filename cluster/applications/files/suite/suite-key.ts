// The key `load` of a system file names the command of the user's own test suite, which then sends all requests of a run.
import type { Diagnostic } from "../../../../workloads/src/yaml/diagnostic.ts";
import { type Mapping, withoutKeys } from "../../../../workloads/src/yaml/yaml-source.ts";
import { suiteOperation } from "../../../interfaces/suite.ts";
import type { Context } from "../../../systems/converter.ts";
import { isApplication } from "../../../systems/roles/application.ts";
import type { SystemConfig } from "../../../systems/system-config.ts";
import type { SystemFile } from "../../../systems/system-file.ts";

/** These keys describe Whitewater's own clients. */
const clientKeys = "operations journeys client model users auth headers rate".split(" ");

/** A suite replaces the clients of the file that it extends, and the other way round. */
export function withoutOtherLoad(base: Mapping, own: Mapping): Mapping {
  const ifClients = "operations" in own || "journeys" in own ? ["load"] : [];
  return withoutKeys(base, "load" in own ? clientKeys : ifClients);
}

export function* checkLoad(written: Partial<SystemConfig>): Generator<Diagnostic> {
  if (written.load === undefined) return;
  if (!isApplication(written)) {
    const message = "`load` needs an application: set `compose` and `entry`, without `nodes`";
    yield { path: ["load"], message, at: "key" };
  }
  for (const name of clientKeys.filter((one) => one in written)) {
    const message = `${name}: does not apply, because the command in \`load\` sends all requests. To keep both, move \`load\` to a file that \`extends\` this one`;
    yield { path: [name], message, at: "key" };
  }
}

/** What `load` changes in a system. */
export function convertSuite(
  { load, entry = [] }: SystemConfig,
  { folderOf, topology }: Context,
): Partial<SystemFile> {
  if (load === undefined) return {};
  const operation = { args: {}, hasKey: false, isReadOnly: false, isFinal: false, weight: 1 };
  return {
    suite: {
      command: load.run,
      folder: folderOf(["load", "run"]),
      services: [entry, Object.keys(topology.services ?? {})].flat(),
    },
    customOperations: new Map([[suiteOperation, operation]]),
  };
}
