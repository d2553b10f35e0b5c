// The scripts that expose each planted bug, exported by bug ID.
export * from "./bugs/clients-witnesses.ts";
export * from "./bugs/locks-witnesses.ts";
export * from "./bugs/server-witnesses.ts";
