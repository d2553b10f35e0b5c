import type { CheckResult, Op } from "porcupine-ts";
import type { Test } from "tap";
import { Interpreter, resultOf } from "../../../../nemesis/actor/interpreter.ts";
import { createVirtualClock } from "../../../../nemesis/testing/virtual-clock.ts";
import type { Control, Done } from "../../../interfaces/control.ts";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import type { System } from "../../../interfaces/system.ts";
import type { ClassifiedExit } from "../../../run/verdict/exits/classify-exit.ts";
import type { ExploreOptions } from "../stage/explore.ts";
import { documentStore, exploreVirtually } from "./survey.ts";
import { type WalletShape, Wallets } from "./wallets.ts";

export function walletStore(
  t: Test,
  { accept = ["state=failed"], required = false }: { accept?: string[]; required?: boolean } = {},
): System {
  const path = `/wallets/\${open.name}`;
  const wallet = [
    { name: "open", args: { name: "unique" }, http: "POST /wallets", value: `\${body}` },
    { name: "buy", args: { item: "unique" }, http: `POST ${path}`, value: `\${body}` },
    { name: "close", http: `DELETE ${path}` },
  ];
  const reads = [
    `GET ${path}`,
    `GET ${path}/orders`,
    { http: `GET ${path}/feed`, required },
    "GET /prices",
  ];
  return documentStore(t, { journeys: { wallet }, explore: { reads, accept } });
}

/** `spared` is the `application` of the topology. */
export function exploreWallets(
  system: System,
  shape: WalletShape,
  trials: ExploreSpec,
  spared: object = {},
  budget: Partial<ExploreOptions["workload"]> = {},
): CheckResult & { readonly ops: readonly Op[] } {
  const clock = createVirtualClock();
  const wallets = new Wallets(shape, clock);
  const { proxy } = wallets;
  const blame = shape.hasRestartPolicy ? "nobody" : "system";
  const isAtMostOnce = shape.misfit !== "counted route";
  const route = { name: "charge", standIn: "bank", isAtMostOnce, declaredBy: new Map() };
  const control = {
    calls: { proxy },
    capabilities: new Set(["kill"]),
    kill(node: string, done: Done) {
      proxy.kills[node] = (proxy.kills[node] ?? 0) + 1;
      done(null);
    },
    start: (_node: string, done: Done) => done(null),
  };
  const { result, ops } = exploreVirtually(
    clock,
    () => ({
      system: {
        ...system,
        ...(!shape.hasDrained && { commandChecks: undefined }),
        ...(shape.charges && {
          explorable: { ...Object(system.explorable), effectRoutes: [route] },
        }),
      },
      readLedger(_standIn, done) {
        const counts = [...new Set(wallets.charges)].map((value): [string, number] => [
          value,
          wallets.charges.filter((one) => one === value).length,
        ]);
        done(null, { effects: { charge: counts }, problem: shape.misfit && "it does not fit" });
      },
      workload: { trials, durationMs: 3_600_000, ...budget },
      terms: { topology: { application: spared } } as ExploreOptions["terms"],
      control: () => control as unknown as Control,
      bootAgain: () => resultOf((done) => done(void wallets.boot())),
      exits: () =>
        wallets.exits.map((reason) => ({ node: "api", reason, blame }) as ClassifiedExit),
      runCheck: (_node, _run, done) => done({ output: `${wallets.pending().length}` }),
      openClient: () => ({
        invoke: (invocation, done) => new Interpreter(clock).spawn(wallets.serve(invocation, done)),
        close: () => undefined,
      }),
    }),
    () => {
      wallets.isRunning = false;
    },
  );
  return { ...result, ops };
}
