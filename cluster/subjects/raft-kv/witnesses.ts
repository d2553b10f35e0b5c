import type { Witness } from "../../interfaces/witness.ts";
import * as clients from "./bugs/clients-witnesses.ts";
import * as elections from "./bugs/elections-witnesses.ts";
import * as locks from "./bugs/locks-witnesses.ts";
import * as membership from "./bugs/membership-witnesses.ts";
import * as persistence from "./bugs/persistence-witnesses.ts";
import * as reads from "./bugs/reads-witnesses.ts";
import * as replication from "./bugs/replication-witnesses.ts";
import * as snapshots from "./bugs/snapshots-witnesses.ts";

/** The scripts that expose each planted bug, by bug ID. */
export const witnesses: Readonly<Record<string, Witness>> = {
  ...clients,
  ...elections,
  ...locks,
  ...membership,
  ...persistence,
  ...reads,
  ...replication,
  ...snapshots,
};
