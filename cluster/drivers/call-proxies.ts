import { edgeName } from "../interfaces/calls.ts";
import { ClusterError } from "../interfaces/errors.ts";
import type { Aim, CallLog, CallProxy, OpaqueEdge } from "../interfaces/named-calls.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import type { AskAgent } from "./agent/agent-protocol.ts";
import { bundleModule } from "./bundle-program.ts";
import { deliver, finish } from "./real-control.ts";
import { unlimitedMs } from "./rpc.ts";

type Caller = { readonly node: NodeName; readonly service: string; readonly ask: AskAgent };

/** The proxies of all pods of a boot. */
export class CallProxies {
  readonly #bundle = bundleModule("./agent/redirect/proxy-main");
  readonly #callers = new Set<Caller>();
  /** Logs are taken often, and most pods call nobody. */
  readonly #active = new Set<Caller>();
  readonly #opaque = new Map<string, OpaqueEdge>();
  readonly #onLost: (error: Error, node: NodeName) => void;
  #failure: Error | null = null;

  readonly control: CallProxy = {
    takeLog: (done) => deliver(this.#takeLog(), { calls: [], dropped: 0, opaque: [] }, done),
    setAim: (aim, isArmed, done) => finish(this.#setAim(aim, isArmed), done),
  };

  /** `onLost` must end the run, because a pod without its proxy can call nobody. */
  constructor(onLost: (error: Error, node: NodeName) => void) {
    this.#onLost = onLost;
  }

  /** Starts a pod's proxy, which has no callees yet. */
  async add(caller: Caller): Promise<void> {
    const { node, service, ask } = caller;
    const code = Buffer.from((await this.#bundle).code).toString("utf8");
    const ignore = (): void => undefined; // these calls fail when the pod is removed
    ask("runProxy", { code, caller: service, node }, unlimitedMs).then((ending) => {
      this.#failure = new ClusterError("E_AGENT", `the call proxy of ${node} ${ending}`, { node });
      this.#onLost(this.#failure, node);
    }, ignore);
    await ask("openProxy", {});
    ask("firstCall", {}, unlimitedMs).then(() => this.#active.add(caller), ignore);
    this.#callers.add(caller);
  }

  async #takeLog(): Promise<CallLog> {
    if (this.#failure) throw this.#failure;
    const logs = await Promise.all([...this.#active].map(({ ask }) => ask("takeLog", {})));
    for (const edge of logs.flatMap(({ opaque }) => opaque)) this.#opaque.set(edgeName(edge), edge);
    return {
      calls: logs.flatMap(({ calls }) => calls).sort((one, other) => one.atMs - other.atMs),
      dropped: logs.reduce((sum, { dropped }) => sum + dropped, 0),
      opaque: [...this.#opaque.values()],
    };
  }

  async #setAim(aim: Aim, isArmed: boolean): Promise<void> {
    if (this.#failure) throw this.#failure;
    const replicas = [...this.#callers].filter(({ service }) => service === aim.caller);
    await Promise.all(replicas.map(({ ask }) => ask("aim", { aim, isArmed })));
  }
}
