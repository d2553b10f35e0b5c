import type { Json, NodeEnv, NodeName } from "../../../interfaces/node-env.ts";
import { type ArbiterRules, viewFile } from "./rules.ts";
import type { Frame, View } from "./view.ts";

/**
 * Chooses the primary with a test-and-set on the view: if two nodes each believe that the other is dead, only one wins. The
 * arbiter knows nothing about the store, and is not needed while the primary and the backup can communicate.
 */
export function startArbiter(
  env: NodeEnv,
  servers: readonly NodeName[],
  rules: ArbiterRules,
): () => View | null {
  let view: View | null = null;
  let isKeeping = false;

  function propose(present: View, proposed: View, from: NodeName): void {
    if (!rules.mayFollow(present, proposed)) {
      env.network.send(from, { type: "view", view: present });
      return;
    }
    isKeeping = true;
    rules.keep(env.disk, proposed, (error) => {
      if (error !== null) env.fatal(`cannot write the view: ${error.message}`);
      isKeeping = false;
      view = proposed;
      env.trace({ kind: "view", ...proposed });
      trace(proposed);
      env.network.send(from, { type: "view", view: proposed });
    });
  }

  function trace({ number: term, primary: leader }: View): void {
    env.trace({ kind: "role", term, role: "follower", leader });
  }

  env.network.onFrame((from, json: Json) => {
    const frame = json as unknown as Frame;
    // Ignoring the frame is safe, because the sender retries.
    if (view === null || isKeeping) return;
    if (frame.type === "propose") propose(view, frame.view, from);
    else if (frame.type === "look") env.network.send(from, { type: "view", view });
  });
  env.disk.read(viewFile, (content) => {
    if (content.kind === "error") env.fatal(`cannot read the view: ${content.error.message}`);
    if (content.kind === "corrupt") env.fatal(`the view is corrupt: ${content.reason}`);
    const [kept] = content.kind === "records" ? content.records : [];
    const first: View = { number: 0, primary: servers[0] ?? env.node, backup: null, since: 0 };
    view = (kept as View | undefined) ?? first;
    env.trace({ kind: "start", term: view.number });
    trace(view);
  });
  return () => view;
}
