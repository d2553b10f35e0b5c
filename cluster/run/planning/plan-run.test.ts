import { resolve } from "node:path";
import t from "tap";
import { allCapabilities } from "../../../nemesis/testing/all-capabilities.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { processDriver } from "../../drivers/process/process-driver.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { System } from "../../interfaces/system.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { simDriver } from "../../simulation/simulator/driver/driver.ts";
import type { AnyDriver } from "../run-request.ts";
import { planRun, type Registries, type RunPlan } from "./plan-run.ts";
import type { PlanFlags } from "./repeat-command.ts";

const registries = await loadRegistries();

function plan(
  subject: string,
  faults: string,
  driver: AnyDriver,
  flags: PlanFlags = {},
  known: Registries = registries,
): RunPlan {
  const file = "tiny.yaml";
  const text = `
name: tiny
system: ${subject}
duration: 10s
operations: [{ f: get }, { f: put, value: unique, version: last-seen }]
nemesis: ${faults.startsWith("{ at:") ? `{ script: [${faults}] }` : `{ faults: [${faults}] }`}
check: [{ checker: linearizable, model: versioned-kv }]
`;
  const workload = loadWorkload({ file, text, registries });
  return planRun({ workload, source: file, flags, registries: known, driver, seed: 1 });
}

const transfer = "{ fault: transfer, for: 1s }";
const membership = "{ fault: membership, for: 1s }";
const reset = "{ fault: reset, for: 1s }";
const kill = "{ fault: kill, for: 1s }";

t.test(
  "a run that the driver or system does not support is rejected before anything boots",
  async (t) => {
    const cases: readonly [string, string, AnyDriver, RegExp][] = [
      ["raft-kv", reset, processDriver(), /reset: not supported by the process driver$/],
      [
        "kvsrv",
        `${transfer}, ${membership}, ${kill}`,
        simDriver(),
        /Use another system, or --skip-.*\n {2}transfer, membership: kvsrv does not support admin/,
      ],
      [
        "kvsrv",
        `${transfer}, ${reset}`,
        processDriver(),
        /transfer: kvsrv does not support admin commands\n {2}reset: not supported by the process driver$/,
      ],
    ];
    for (const [subject, faults, driver, message] of cases) {
      t.throws(() => plan(subject, faults, driver), { constructor: InputError, message });
    }
  },
);

t.test("heal: majority needs the simulator, and a system that any majority can run", async (t) => {
  const planWith = (subject: string, driver: AnyDriver) => () => {
    const check = [{ checker: "liveness", options: { heal: "majority" } }];
    const workload = { ...plan(subject, kill, driver).workload, model: "versioned-kv", check };
    planRun({ workload, source: "tiny.yaml", flags: {}, registries, driver, seed: 1 });
  };
  t.throws(planWith("raft-kv", processDriver()), /only the simulator supports/);
  t.throws(planWith("primary-backup", simDriver()), /may need all of its nodes/);
  t.doesNotThrow(planWith("raft-kv", simDriver()));
});

/** A driver on a kernel that lacks a feature. */
const incapable: AnyDriver = {
  ...processDriver(),
  missing: new Map([["shape-links", "the kernel has no queue; load one"]]),
};

t.test("a fault that does not work on this machine is reported with the reason", async (t) => {
  t.throws(() => plan("raft-kv", `${kill}, { fault: slow-links, for: 1s }`, incapable), {
    constructor: InputError,
    message: /slow-links: not supported on this machine \(the kernel has no queue; load one\)/,
  });
});

t.test(
  "if clock faults work only on built-in systems, other systems get an error with the reason",
  async (t) => {
    const own = registries.systems.get("raft-kv") as System;
    const others = { ...own, deployment: { kind: "containers" }, source: {} } as System;
    const known = { ...registries, systems: new Map([["raft-kv", others]]) };
    const driver = {
      ...processDriver(),
      name: "docker",
      hasContainers: true,
      supports: () => true,
    } as const;
    const clock = "{ fault: clock, for: 1s }";
    t.same(plan("raft-kv", clock, driver, {}, known).skippedFaults, []);
    const missing = new Map([["foreign-clock", "its processor is arm64"]]);
    t.throws(() => plan("raft-kv", clock, { ...driver, missing }, {}, known), {
      message: /Use --skip.*\n {2}clock: not supported on this machine \(its processor is arm64\)/,
    });
    t.same(plan("raft-kv", clock, { ...driver, missing }).skippedFaults, [], "ours are preloaded");
  },
);

t.test("unsupported faults are skipped if the user did not request them", async (t) => {
  const faults = `${kill}, { fault: slow-links, for: 1s }`;
  const systemFiles = new Map([[resolve("tiny.yaml"), "raft-kv"]]);
  const { skippedFaults } = plan("raft-kv", faults, incapable, {}, { ...registries, systemFiles });
  t.same(skippedFaults, ["slow-links"]);
  t.throws(
    () => plan("raft-kv", faults, incapable, { nemesis: "own" }, { ...registries, systemFiles }),
    { message: /slow-links/ },
    "a schedule that was asked for is kept to",
  );
});

t.test("an unsupported fault can be skipped, and the plan lists it", async (t) => {
  const faults = `${transfer}, ${kill}`;
  const { skippedFaults, workload, needs } = plan("kvsrv", faults, simDriver(), {
    skipUnsupported: true,
  });
  t.same(skippedFaults, ["transfer"]);
  t.same(
    workload.nemesis.faults.map(({ fault }) => fault),
    ["kill"],
  );
  t.same([...needs], ["kill"]);
});

t.test("the same applies to the faults of a script", async (t) => {
  const step = (fault: string): string =>
    `{ at: 1s, action: inject, id: ${fault}, fault: ${fault}, instance: { targets: [n1] } }`;
  const script = `${step("reset")}, ${step("kill")}, { at: 2s, action: heal, id: reset }`;

  const message = /reset: not supported by the process driver/;
  t.throws(() => plan("raft-kv", script, processDriver()), { constructor: InputError, message });
  const left = plan("raft-kv", script, processDriver(), { skipUnsupported: true });
  t.same([left.skippedFaults, [...left.needs]], [["reset"], ["kill"]]);
  t.same(
    left.workload.nemesis.script?.map(({ id }) => id),
    ["kill"],
  );
});

t.test("admin commands need no driver capability", async (t) => {
  for (const driver of [simDriver(), processDriver()]) {
    const { needs, skippedFaults } = plan("raft-kv", `${transfer}, ${membership}`, driver);
    t.same([[...needs], skippedFaults], [[], []]);
  }
});

const withDisks: AnyDriver = {
  ...processDriver(),
  name: "docker",
  hasContainers: true,
  capabilities: new Set(allCapabilities.filter((each) => each !== "silent-writes")),
};

t.test("a disk fault or a power loss needs only what its parameters ask for", async (t) => {
  const needsOf = (faults: string) => [...plan("raft-kv", faults, withDisks).needs];
  t.same(needsOf("{ fault: power-loss, for: 1s }"), ["power-loss"]);
  t.same(needsOf("{ fault: power-loss, survives: [none, torn], for: 1s }"), [
    "power-loss",
    "torn-writes",
  ]);
  t.same(needsOf("{ fault: disk, kind: full, for: 1s }"), ["disk"]);
  const instance = "{ targets: [n1], detail: { kind: slow } }";
  const script = `{ at: 1s, action: inject, id: a, fault: disk, instance: ${instance} }`;
  t.same(needsOf(script), ["disk", "disk-io"]);
});

t.test("an unsupported kind is refused by name, or is the only one skipped", async (t) => {
  const faults = "{ fault: disk, kind: [full, lost-writes], for: 1s }";
  t.throws(() => plan("raft-kv", faults, withDisks), {
    message: /disk \(kind: lost-writes\): not supported by the docker driver/,
  });
  const left = plan("raft-kv", faults, withDisks, { skipUnsupported: true });
  t.same(left.skippedFaults, ["disk (kind: lost-writes)"]);
  t.same(left.workload.nemesis.faults[0]?.parameters["kind"], ["full"]);
});

t.test("a fault that the limits always forbid is refused with the remedy", async (t) => {
  const wipe = "{ fault: wipe, for: 1s }";
  t.throws(() => plan("raft-kv", wipe, withDisks), {
    message: /wipe: a node would forget .* `data-loss` .* `faultLimits: beyond`/,
  });
  t.throws(() => plan("raft-kv", "{ fault: disk, kind: rot, nodes: all, for: 1s }", withDisks), {
    message: /disk \(kind: rot\): at most \d of \d nodes may lose data/,
  });
  t.same(plan("raft-kv", wipe, simDriver()).skippedFaults, [], "the simulator still runs it");
  const promising = {
    ...registries.systems.get("raft-kv"),
    guarantees: { survivesDataLoss: true },
  } as System;
  const known = { ...registries, systems: new Map([["raft-kv", promising]]) };
  t.same(plan("raft-kv", wipe, withDisks, {}, known).skippedFaults, []);
});
