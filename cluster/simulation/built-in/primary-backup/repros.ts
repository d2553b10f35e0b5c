// The scripts that expose each planted bug, exported by bug ID.
export * from "./bugs/elections-repros.ts";
export * from "./bugs/persistence-repros.ts";
export * from "./bugs/reads-repros.ts";
export * from "./bugs/replication-repros.ts";
