import t from "tap";
import { problemsOf, registries, small } from "../testing/small-workload.ts";
import { loadWorkload } from "./load-workload.ts";

const mistakes: readonly { name: string; from: string; to: string; says: string }[] = [
  {
    name: "unknown key",
    from: "duration",
    to: "duratoin",
    says: "w.yaml:3:1: unknown key duratoin: expected one of .*; did you mean duration\\?",
  },
  {
    name: "merge key",
    from: "name: ",
    to: "<<: { summary: shared }\nname: ",
    says: "w.yaml:1:1: this file does not support YAML merge keys",
  },
  {
    name: "missing key",
    from: "name: ",
    to: "summary: ",
    says: "w.yaml:1:1: missing key name: expected a name in kebab-case",
  },
  {
    name: "unknown system",
    from: "raft-kv",
    to: "raft-kw",
    says: 'w.yaml:2:9: system: expected one of kvsrv, raft-kv, primary-backup, two-phase-commit, znodes, gfs, or the path of a system file, got "raft-kw"; did you mean raft-kv',
  },
  {
    name: "a third-party system",
    from: "raft-kv",
    to: "PostgreSQL",
    says: "w.yaml:2:9: system: expected one of .*whitewater init system --from postgres`",
  },
  {
    name: "a duration without a unit",
    from: "check: [",
    to: "check: [{ checker: service, maxOutage: 3 }, ",
    says: "w.yaml:5:40: check.0..maxOutage: expected a duration",
  },
  {
    name: "a number without its unit",
    from: "10s",
    to: "10",
    says: "w.yaml:3:11: duration: expected a duration such as .*, got 10$",
  },
  {
    name: "zero duration",
    from: "10s",
    to: "0s",
    says: 'w.yaml:3:11: duration: expected more than 0s, at most 24h, got "0s"',
  },
  {
    name: "weight that is not positive",
    from: "weight: 2",
    to: "weight: 0",
    says: "w.yaml:4:44: operations\\[1\\].weight: expected an integer from 1 to 1000000, got 0",
  },
  {
    name: "operation of another model",
    from: "f: get",
    to: "f: read",
    says: 'w.yaml:4:19: f: expected one of get, put \\(model versioned-kv\\), got "read"',
  },
  {
    name: "model that the system does not support",
    from: "model: versioned-kv",
    to: "model: register",
    says: 'w.yaml:5:41: model: expected a model that raft-kv supports: .*, got "register"',
  },
  {
    name: "unknown checker",
    from: "checker: linearizable",
    to: "checker: linearisable",
    says: "w.yaml:5:20: checker: expected one of .*; did you mean linearizable",
  },
  {
    name: "missing option of a checker",
    from: ", model: versioned-kv",
    to: "",
    says: "w.yaml:5:9: missing key model: expected one of .*versioned-kv",
  },
  {
    name: "check without a checker",
    from: "checker: linearizable, ",
    to: "",
    says: "w.yaml:5:9: missing key checker: expected one of .*linearizable",
  },
  {
    name: "system that is a mapping",
    from: "raft-kv",
    to: "{ toString: 7 }",
    says: "w.yaml:2:1: system: this command runs only built-in systems",
  },
  {
    name: "more nodes than memory",
    from: "duration",
    to: "nodes: 1000000000\nnemesis: { faults: [{ fault: pause, nodes: n9, for: 3s }] }\nduration",
    says: "w.yaml:3:8: nodes: expected an integer from 1 to 50, got 1000000000",
  },
  {
    name: "unknown option of a checker",
    from: "versioned-kv }]",
    to: "versioned-kv }, { checker: stats, okAtLeat: 3 }]",
    says: "w.yaml:5:75: unknown key okAtLeat: .*; did you mean okAtLeast",
  },
  {
    name: "option of a checker out of bounds",
    from: "versioned-kv }]",
    to: "versioned-kv }, { checker: stats, okAtLeast: -3 }]",
    says: "w.yaml:5:86: check\\[1\\].okAtLeast: expected an integer of at least 0, got -3",
  },
  {
    name: "node count of another system",
    from: "duration",
    to: "nodes: 8\nduration",
    says: "w.yaml:3:8: nodes: expected 1 to 7 for system raft-kv, got 8",
  },
  {
    name: "clientsMax below clients",
    from: "duration",
    to: "clientsMax: 4\nduration",
    says: "w.yaml:3:13: clientsMax: expected at least clients \\(10\\), got 4",
  },
  {
    name: "unknown option of the system",
    from: "duration",
    to: "options: { heartbeat: 50 }\nduration",
    says: "w.yaml:3:12: unknown key heartbeat: expected one of .*; did you mean heartbeatMs",
  },
  {
    name: "option of the system out of bounds",
    from: "duration",
    to: "options: { heartbeatMs: 0 }\nduration",
    says: "w.yaml:3:25: options.heartbeatMs: expected an integer from 1 to 60000, got 0",
  },
  {
    name: "options of the system that do not fit each other",
    from: "duration",
    to: "options: { electionTimeoutMinMs: 1200 }\nduration",
    says: "w.yaml:3:10: electionTimeoutMaxMs: expected more than electionTimeoutMinMs .1200., got 1200",
  },
  {
    name: "options of a system that has none",
    from: "raft-kv",
    to: "kvsrv\noptions: { heartbeatMs: 50 }",
    says: "w.yaml:3:10: options: expected no options, because kvsrv has none, got a mapping",
  },
  {
    name: "options that are not a mapping",
    from: "duration",
    to: "options: fast\nduration",
    says: 'w.yaml:3:10: options: expected a mapping of the system.s options, got "fast"',
  },
  {
    name: "duplicate key",
    from: "duration",
    to: "system: kvsrv\nduration",
    says: "w.yaml:3:1: system: duplicate key",
  },
  {
    name: "service without a bound",
    from: "check: [",
    to: "check: [{ checker: service }, ",
    says: "w.yaml:5:9: check.0.: expected at least one of p99Below, errorsBelow, maxOutage, got none",
  },
  {
    name: "a percentage without its unit",
    from: "check: [",
    to: "check: [{ checker: service, errorsBelow: 0.01 }, ",
    says: "w.yaml:5:42: check.0..errorsBelow: expected a \\w+ such as 1% or 0.5%, got 0.01",
  },
  {
    name: "a model that the system does not support",
    from: "duration",
    to: "model: queue\nduration",
    says: 'w.yaml:3:8: model: expected a model that raft-kv supports: .*, got "queue"',
  },
  { name: "invalid YAML", from: "duration: 10s", to: "duration: [", says: "w.yaml:4:1: " },
];

for (const { name, from, to, says } of mistakes) {
  t.test(
    `${name}: the error has the position, the expected value and the actual value`,
    async (t) => {
      const problems = problemsOf(small.replace(from, to));

      t.ok(
        problems.some((problem) => new RegExp(says).test(problem)),
        problems.join("\n"),
      );
    },
  );
}

const nemesisMistakes: readonly { nemesis: string; says: string }[] = [
  { nemesis: "partition", says: "w.yaml:6:10: nemesis: .*did you mean partitions" },
  {
    nemesis: "{ faultLimits: far, faults: [] }",
    says: "w.yaml:6:25: nemesis.faultLimits: expected one of",
  },
  {
    nemesis: "{ atlas: within, faultLimits: within, faults: [] }",
    says: "w.yaml:6:12: unknown key atlas",
  },
  { nemesis: "{ overlap: true }", says: "w.yaml:6:10: expected faults or script, got neither" },
  { nemesis: "{ faults: [], toString: 7 }", says: "w.yaml:6:24: unknown key toString: expected" },
  {
    nemesis: "{ quiet: { first: 4s, last: 6s }, faults: [] }",
    says: "w.yaml:6:19: quiet: expected first plus last to be shorter than the duration, got 10000 ms of",
  },
  {
    nemesis: "{ faults: [{ fault: partitio, for: 3s }] }",
    says: "w.yaml:6:30: fault: expected one of .*; did you mean partition",
  },
  {
    nemesis: "{ faults: [{ fault: partition, shape: [halves, brigde], for: 3s }] }",
    says: "w.yaml:6:57: nemesis.faults\\[0\\].shape\\[1\\]: .*did you mean bridge",
  },
  {
    nemesis: "{ faults: [{ fault: partition, for: 3s }] }",
    says: "w.yaml:6:21: missing key shape",
  },
  {
    nemesis: "{ faults: [{ fault: kill, nodes: all, for: 3 }] }",
    says: "w.yaml:6:53: nemesis.faults.0..for: expected a duration",
  },
  {
    nemesis: "{ faults: [{ fault: pause, nodes: leeder, for: 3s }] }",
    says: 'w.yaml:6:44: nodes: expected one of leader, .*, got "leeder"; did you mean leader',
  },
  {
    nemesis: "{ faults: [{ fault: pause, nodes: [[n1, n6]], for: 3s }] }",
    says: 'w.yaml:6:50: nodes: expected one of n1, n2, n3, n4, n5, got "n6"',
  },
  {
    nemesis: "{ faults: [{ fault: pause, for: 5s..3s }] }",
    says: "w.yaml:6:42: for: expected a range with the smaller value first",
  },
  {
    nemesis: "{ faults: [{ fault: pause, every: 0s, for: 3s }] }",
    says: "w.yaml:6:44: every: expected more than 0s",
  },
];

for (const { nemesis, says } of nemesisMistakes) {
  t.test(`nemesis: ${nemesis} is rejected at its position`, async (t) => {
    const problems = problemsOf(`${small}nemesis: ${nemesis}\n`);

    t.ok(
      problems.some((problem) => new RegExp(says).test(problem)),
      problems.join("\n"),
    );
  });
}

t.test("all mistakes in a file are reported at once, in line order", async (t) => {
  const text = small.replace("raft-kv", "raft").replace("10s", "10x").replace("f: get", "f: gat");

  t.same(
    problemsOf(`${text}nemesis: nun\n`).map((problem) => problem.split(" ")[0]),
    ["w.yaml:2:9:", "w.yaml:3:11:", "w.yaml:4:19:", "w.yaml:6:10:"],
  );
});

t.test("a mistake in a named schedule is reported in the schedule's own file", async (t) => {
  const schedules = new Map([["bad", "faults:\n  - { fault: pause, fro: 3s }\n"]]);
  const text = `${small}nemesis: bad\n`;

  t.throws(() => loadWorkload({ file: "w.yaml", text, registries: { ...registries, schedules } }), {
    code: "E_WORKLOAD",
    message: /^nemesis\/schedules\/bad.yaml:2:5: missing key for.*\n.*:2:21: unknown key fro/,
  });
});

t.test("an empty file, a list and a bare string are rejected", async (t) => {
  for (const text of ["", "- a\n", "hello\n"]) {
    t.match(problemsOf(text)[0], /w.yaml:1:1: expected a workload: a mapping with/);
  }
});
