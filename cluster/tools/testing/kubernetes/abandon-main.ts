import { promisify } from "node:util";
import { bootWitnesses } from "./witnesses.ts";

// Injects faults, prints the namespace, and dies without healing them.

const { control, provenance } = await bootWitnesses(JSON.parse(process.argv[2] ?? ""));
await promisify(control.cut)([{ from: "n1", to: "n2" }]);
await promisify(control.setClock)("n1", { offsetMs: 60_000, rate: 1 });
await promisify(control.pause)("n1");
await promisify(control.kill)("n2");
process.stdout.write(`${provenance["namespace"]}`, () => process.kill(process.pid, "SIGKILL"));
