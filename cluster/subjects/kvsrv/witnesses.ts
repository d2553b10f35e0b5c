import type { Witness } from "../../interfaces/witness.ts";
import * as clients from "./bugs/clients-witnesses.ts";
import * as locks from "./bugs/locks-witnesses.ts";
import * as server from "./bugs/server-witnesses.ts";

/** The scripts that expose each planted bug, by bug ID. */
export const witnesses: Readonly<Record<string, Witness>> = {
  ...clients,
  ...locks,
  ...server,
};
