import type { Shell } from "../../shell.ts";
import { readLastLines } from "../engine/container-log.ts";
import { engineError } from "../engine/engine-error.ts";
import { runScript } from "../engine/run-script.ts";
import type { Pod } from "./pod.ts";

export function shellOf({ node, container }: Pick<Pod, "node" | "container">): Shell {
  return {
    node,
    run: (script, limits) => runScript(container, script, limits),
    lastLines: (count) => readLastLines(container, count),
    errorOf: engineError,
  };
}
