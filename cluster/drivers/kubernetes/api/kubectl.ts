import type { Readable, Writable } from "node:stream";
import { execa } from "execa";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { KubernetesObject } from "../../../interfaces/kubernetes.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";

type CallOptions = {
  readonly input?: string | Uint8Array;
  readonly signal?: AbortSignal | undefined;
  /** Default: 60 s. */
  readonly withinMs?: number;
};

/** `code` is null if kubectl did not exit on its own. */
type CallEnd = {
  readonly code: number | null;
  readonly isStopped: boolean;
  readonly stdout: string;
  readonly stderr: string;
};

/** A kubectl that keeps running, such as a watch or an exec. */
export type KubectlStream = {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves with the end of its error output once it has exited. */
  readonly ended: Promise<string>;
  close(): void;
};

/** Every call names the context and the namespace, so that the kubeconfig's current ones are never used. */
export type Kubectl = {
  readonly context: string;
  readonly namespace: string;
  /** Never rejects. */
  attempt(args: readonly string[], options?: CallOptions): Promise<CallEnd>;
  /** Resolves with the standard output. Rejects with E_KUBERNETES. */
  run(args: readonly string[], options?: CallOptions): Promise<string>;
  /** Like `run`, and parses the output. */
  json<Value>(args: readonly string[], options?: CallOptions): Promise<Value>;
  /** Fails for an object that exists, so a run cannot change what belongs to others. */
  create(objects: readonly KubernetesObject[], options?: CallOptions): Promise<void>;
  open(args: readonly string[]): KubectlStream;
};

const errorCharsMax = 2000;

export function scopeFlags(context: string, namespace: string): string[] {
  // kubectl reads an empty value as the current one.
  if (context === "" || namespace === "") throw new RangeError("no context or no namespace");
  return [`--context=${context}`, `--namespace=${namespace}`];
}

export function openKubectl(context: string, namespace: string): Kubectl {
  const scope = scopeFlags(context, namespace);
  const attempt: Kubectl["attempt"] = (args, options) => call([...scope, ...args], options);
  const run: Kubectl["run"] = async (args, options) => {
    const { code, isStopped, stdout, stderr } = await attempt(args, options);
    if (code === 0) return stdout;
    options?.signal?.throwIfAborted();
    const reason = isStopped ? "it did not finish in time" : hideSecrets(stderr).trim();
    throw kubernetesError(
      `kubectl ${args[0]} failed in the context ${context}: ${reason.slice(-errorCharsMax)}`,
    );
  };
  return {
    context,
    namespace,
    attempt,
    run,
    json: async (args, options) => JSON.parse(await run(args, options)),
    async create(items, options) {
      // kubectl validates a `List` itself, and refuses objects that the server accepts.
      const input = items.map((item) => JSON.stringify(item)).join(" ");
      if (items.length > 0) await run(["create", "--filename=-"], { ...options, input });
    },
    open: (args) => openStream([...scope, ...args]),
  };
}

/** The flag for a command that a person pastes into a shell. A context can have any name. */
export function contextFlag(context: string): string {
  return `--context ${/^\w[\w@:./-]*$/.test(context) ? context : "YOUR_CONTEXT"}`;
}

export function kubernetesError(message: string): ClusterError {
  return new ClusterError("E_KUBERNETES", message);
}

/** Ctrl-C reaches the terminal's whole process group, but the heals and the clean-up still need kubectl. */
const common = { reject: false, detached: process.platform !== "win32" } as const;

async function call(
  args: readonly string[],
  { input = "", signal, withinMs = scaled(60_000) }: CallOptions = {},
): Promise<CallEnd> {
  const limits = { timeout: withinMs, ...(signal && { cancelSignal: signal }) };
  const end = await execa("kubectl", args, { ...common, ...limits, input });
  return {
    code: end.exitCode ?? null,
    isStopped: end.timedOut || end.isCanceled,
    stdout: end.stdout ?? "",
    stderr: end.code === "ENOENT" ? "kubectl is not installed, or not on PATH" : (end.stderr ?? ""),
  };
}

function openStream(args: readonly string[]): KubectlStream {
  const child = execa("kubectl", args, { ...common, buffer: false });
  let errors = "";
  child.stderr.on("data", (chunk) => {
    errors = `${errors}${chunk}`.slice(-errorCharsMax);
  });
  child.stdin.on("error", () => {}); // `ended` has the cause
  return {
    stdin: child.stdin,
    stdout: child.stdout,
    ended: child.then(() => hideSecrets(errors).trim()),
    close: () => void child.kill(),
  };
}
