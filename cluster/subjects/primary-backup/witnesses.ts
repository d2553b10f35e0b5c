// The scripts that expose each planted bug, exported by bug ID.
export * from "./bugs/elections-witnesses.ts";
export * from "./bugs/persistence-witnesses.ts";
export * from "./bugs/reads-witnesses.ts";
export * from "./bugs/replication-witnesses.ts";
