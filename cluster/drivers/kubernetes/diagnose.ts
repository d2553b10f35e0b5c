import { openKubectl } from "./api/kubectl.ts";

/** The verbs that a run needs for namespaces, and that the context's user may not use. */
export async function deniedNamespaceVerbs(context: string): Promise<string[]> {
  const kubectl = openKubectl(context, "default");
  const denied = ["create", "list", "delete"].map(async (verb) => {
    // Otherwise a role in one namespace would count.
    const { code } = await kubectl.attempt([
      "auth",
      "can-i",
      verb,
      "namespaces",
      "--all-namespaces",
    ]);
    return code === 0 ? [] : [verb];
  });
  return (await Promise.all(denied)).flat();
}
