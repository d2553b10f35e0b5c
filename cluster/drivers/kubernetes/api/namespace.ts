import { contextFlag, type Kubectl, kubernetesError } from "./kubectl.ts";

/** Creates the namespace that `kubectl` is bound to, and returns its UID. It ignores Ctrl-C, so that the caller can remove it. */
export async function createNamespace(kubectl: Kubectl, marks: object): Promise<string> {
  const metadata = { name: kubectl.namespace, ...marks };
  const input = JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata });
  const args = ["create", "--raw=/api/v1/namespaces", "--filename=-"];
  return (await kubectl.json<{ metadata: { uid: string } }>(args, { input })).metadata.uid;
}

/** Starts the deletion, unless the name now belongs to another namespace. False if there is nothing left to start. */
export async function deleteNamespace(kubectl: Kubectl, uid: string): Promise<boolean> {
  const { namespace, context } = kubectl;
  const args = ["delete", `--raw=/api/v1/namespaces/${namespace}`, "--filename=-"];
  const input = JSON.stringify({ preconditions: { uid } });
  const { code, stderr } = await kubectl.attempt(args, { input });
  if (code === 0 || /\((NotFound|Conflict)\)/.test(stderr)) return code === 0;
  throw kubernetesError(
    `cannot delete the namespace ${namespace}: ${stderr}. Run \`whitewater clean ${contextFlag(context)}\``,
  );
}
