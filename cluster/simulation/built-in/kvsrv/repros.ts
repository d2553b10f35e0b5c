// The scripts that expose each planted bug, exported by bug ID.
export * from "./bugs/clients-repros.ts";
export * from "./bugs/locks-repros.ts";
export * from "./bugs/server-repros.ts";
