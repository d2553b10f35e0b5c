import type { ResolveHookSync } from "node:module";

/** A user's file may lie where no `node_modules` has Whitewater, so its imports get the copy that is running. */
export const resolve: ResolveHookSync = (specifier, context, next) => {
  if (specifier !== "whitewater" && specifier !== "porcupine-ts") return next(specifier, context);
  const own = specifier === "whitewater" ? "./api.js" : specifier;
  return next(own, { ...context, parentURL: import.meta.url });
};
