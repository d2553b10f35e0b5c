import type { Witness } from "../../interfaces/witness.ts";
import * as elections from "./bugs/elections-witnesses.ts";
import * as persistence from "./bugs/persistence-witnesses.ts";
import * as reads from "./bugs/reads-witnesses.ts";
import * as replication from "./bugs/replication-witnesses.ts";

/** The scripts that expose each planted bug, by bug ID. */
export const witnesses: Readonly<Record<string, Witness>> = {
  ...elections,
  ...persistence,
  ...reads,
  ...replication,
};
