// The scripts that expose each planted bug, exported by bug ID.
export * from "./bugs/clients-witnesses.ts";
export * from "./bugs/elections-witnesses.ts";
export * from "./bugs/locks-witnesses.ts";
export * from "./bugs/membership-witnesses.ts";
export * from "./bugs/persistence-witnesses.ts";
export * from "./bugs/reads-witnesses.ts";
export * from "./bugs/replication-witnesses.ts";
export * from "./bugs/snapshots-witnesses.ts";
