import type { ProxyCore } from "../applications/call-proxy/proxy-core.ts";
import { edgeName } from "../interfaces/calls.ts";
import { ClusterError } from "../interfaces/errors.ts";
import type {
  Aim,
  CallLog,
  CallProxy,
  OpaqueEdge,
  SeenCall,
  TlsChoice,
} from "../interfaces/named-calls.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import { maskText } from "../interfaces/secrets/mask-data.ts";
import type { AskAgent } from "./agent/agent-protocol.ts";
import { type Bundle, bundleModule } from "./bundle-program.ts";
import { deliver, finish } from "./real-control.ts";
import { unlimitedMs } from "./rpc.ts";

// A call proxy runs next to a service, reads its calls to other services, and can fail one. An aim says which call to fail, and
// a gate is an aim that pauses calls instead. An edge is a caller with its callee, and is opaque if the proxy cannot read it.

type Caller = {
  readonly node: NodeName;
  readonly service: string;
  readonly ask: AskAgent;
  /** The program's command and environment, in any JSON form. */
  readonly settings: unknown;
  /** For a pod that can be replaced. Resolves with null if the call failed for that reason. */
  readonly unlessGone?: <Result>(call: Promise<Result>) => Promise<Result | null>;
};

/** The proxy of one caller, in its pod or in this process. */
type Running = Pick<Caller, "node" | "service" | "unlessGone"> & {
  takeLog(): Promise<CallLog>;
  setAim(aim: Aim, isArmed: boolean): Promise<void>;
};

/** Otherwise the proxy learns that TLS is required from a failed connection, which may end the program's start. */
const requiredTls = [
  /(ssl[ _-]?mode|channel[ _-]?binding|(\b|\buse|\brequire|(db|database|sql|pg|postgres|orm)\w{0,30})(ssl|tls)(_?enabled?|_?required?)?)\W+(value\W+)?(require|((no|skip)-)?verify|(true|yes|on|1)\b)/i,
  // A file with the certificate of an authority, or of the client.
  /(\b|(db|database|sql|pg|postgres|orm)\w{0,30})ssl[_-]?(ca|cert|rootcert)\W+(value\W+)?[\w.]*[/.]\w/i,
];
/** The URLs of other services, and the settings that turn TLS or its verification off. */
const otherSettings =
  /\b(smtp|imap|ldap|http|ws|redis|amqp|mongodb(\+srv)?)s?:\/\/[^"\s]*|(disable|skip|(?<![a-z])no)[_-]?(ssl|tls)[\w-]*/gi;

/** `settings` are a program's command and environment, in any JSON form. */
export function requiresTls(settings: unknown): boolean {
  const text = JSON.stringify([settings]).replace(otherSettings, "other");
  return requiredTls.some((pattern) => pattern.test(text));
}

/** The proxies know no secrets, so an aim needs the name from before its masking. An earlier boot may have seen that name. */
const unmasked = new Map<string, string>();

function masked(call: SeenCall): SeenCall {
  const name = maskText(call.name);
  if (name !== call.name) unmasked.set(name, call.name);
  const location = call.location && { location: maskText(call.location) };
  const statement = call.statement && maskText(call.statement);
  const targets = call.targets.map((target) => maskText(target));
  return { ...call, name, text: maskText(call.text), statement, targets, ...location };
}

/** The proxies of all pods of a boot. */
export class CallProxies {
  #bundle: Promise<Bundle> | undefined;
  readonly #callers = new Set<Running>();
  /** Logs are taken often, and most pods call nobody. */
  readonly #active = new Set<Running>();
  readonly #opaque = new Map<string, OpaqueEdge>();
  /** The replacement of a pod gets these too. */
  readonly #aims = new Map<string, Aim>();
  readonly #onLost: (error: Error, node: NodeName) => void;
  readonly #tls: TlsChoice | undefined;
  #failure: Error | null = null;

  readonly control: CallProxy = {
    takeLog: (done) => deliver(this.#takeLog(), { calls: [], dropped: 0, opaque: [] }, done),
    setAim: (aim, isArmed, done) => finish(this.#setAim(aim, isArmed), done),
  };

  /** `onLost` must end the run, because a pod without its proxy can call nobody. */
  constructor(onLost: (error: Error, node: NodeName) => void, tls?: TlsChoice) {
    this.#onLost = onLost;
    this.#tls = tls;
  }

  /** Starts a pod's proxy, which has no callees yet. */
  async add(caller: Caller): Promise<void> {
    const { node, service, ask } = caller;
    this.#bundle ??= bundleModule("./agent/redirect/proxy-main");
    const running: Running = {
      ...caller,
      takeLog: () => ask("takeLog", {}),
      setAim: (aim, isArmed) => ask("aim", { aim, isArmed }),
    };
    const code = Buffer.from((await this.#bundle).code).toString("utf8");
    const ignore = (): void => undefined; // these calls fail when the pod is removed
    ask("runProxy", { code, caller: service, node }, unlimitedMs).then((ending) => {
      this.#failure = new ClusterError("E_AGENT", `the call proxy of ${node} ${ending}`, { node });
      this.#onLost(this.#failure, node);
    }, ignore);
    await ask("openProxy", { requiresTls: this.#tls?.passes || requiresTls(caller.settings) });
    ask("firstCall", {}, unlimitedMs).then(() => this.#active.add(running), ignore);
    ask("tlsFailure", {}, unlimitedMs).then(this.#tls?.onFailure, ignore);
    this.#callers.add(running);
    const aims = [...this.#aims.values()].filter((aim) => aim.caller === service);
    await Promise.all(aims.map((aim) => running.setAim(aim, true)));
  }

  /** Adds a proxy that runs in this process, for a service with one node. */
  addOwn(node: NodeName, core: ProxyCore): void {
    const running: Running = {
      node,
      service: node,
      takeLog: async () => core.takeLog(),
      setAim: async (aim, isArmed) => core.setAim(aim, isArmed),
    };
    this.#callers.add(running);
    this.#active.add(running);
  }

  async #askEach<Result>(
    callers: readonly Running[],
    call: (proxy: Running) => Promise<Result>,
  ): Promise<Result[]> {
    if (this.#failure) throw this.#failure;
    const asked = callers.map(async (caller) => {
      const pending = call(caller);
      const result = await (caller.unlessGone?.(pending) ?? pending);
      if (result !== null) return [result];
      this.#callers.delete(caller);
      this.#active.delete(caller);
      return [];
    });
    return (await Promise.all(asked)).flat();
  }

  async #takeLog(): Promise<CallLog> {
    const logs = await this.#askEach([...this.#active], (proxy) => proxy.takeLog());
    for (const edge of logs.flatMap(({ opaque }) => opaque)) this.#opaque.set(edgeName(edge), edge);
    return {
      calls: logs.flatMap(({ calls }) => calls.map(masked)).sort((a, b) => a.atMs - b.atMs),
      pending: logs.flatMap(({ pending = [] }) => pending.map(masked)),
      failedLater: logs
        .flatMap(({ failedLater = [] }) => failedLater)
        .map((one) => ({ ...one, name: maskText(one.name) })),
      dropped: logs.reduce((sum, { dropped }) => sum + dropped, 0),
      opaque: [...this.#opaque.values()],
    };
  }

  async #setAim({ name, ...rest }: Aim, isArmed: boolean): Promise<void> {
    const aim = { ...rest, name: unmasked.get(name) ?? name };
    const key = `${edgeName(aim)} ${aim.isGate}`;
    if (isArmed && aim.node === undefined) this.#aims.set(key, aim);
    // Letting one call pass leaves a gate as it is.
    else if (!aim.isGate || aim.connection === undefined) this.#aims.delete(key);
    const replicas = [...this.#callers].filter(
      ({ service, node }) => service === aim.caller && node === (aim.node ?? node),
    );
    await this.#askEach(replicas, (proxy) => proxy.setAim(aim, isArmed));
  }
}
