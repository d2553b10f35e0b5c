import type { Command } from "commander";

export type CommandEntry = {
  /** The command's name and arguments. */
  readonly call: string;
  readonly description: string;
  /** The manual page that `--help` links to, relative to `cluster/docs`. */
  readonly manual: string;
  /** Loads the function that declares the command's arguments, options and action. */
  readonly load: () => Promise<(command: Command) => void>;
};

/** By task, in the order of `--help`, which starts with the commands that new users need. */
export const commandGroups: Readonly<Record<string, readonly CommandEntry[]>> = {
  "Get started": [
    {
      call: "demo",
      description: "find a planted bug in seconds, without Docker, and write its report",
      manual: "tutorials/read-a-report.md",
      load: async () => (await import("./commands/demo.ts")).declareDemo,
    },
    {
      call: "init <what> [file]",
      description: "create a workload, system file, campaign or CI configuration from a template",
      manual: "reference/commands.md",
      load: async () => (await import("./commands/init.ts")).declareInit,
    },
    {
      call: "validate <files...>",
      description: "check workload, campaign, schedule and system files without running them",
      manual: "workloads/workloads.md",
      load: async () => (await import("./commands/validate.ts")).declareValidate,
    },
    {
      call: "try <system>",
      description: "test a system file: run each operation and print the requests and responses",
      manual: "systems/tutorial.md",
      load: async () => (await import("./commands/try.ts")).declareTry,
    },
    {
      call: "list <what> [name]",
      description:
        "list the built-in systems, workloads, faults, schedules, checkers, models or bugs",
      manual: "reference/commands.md",
      load: async () => (await import("./commands/list.ts")).declareList,
    },
  ],
  "Run tests": [
    {
      call: "run <workload>",
      description:
        "start a cluster, run a workload under faults, check the history and write a report",
      manual: "workloads/workloads.md",
      load: async () => (await import("./commands/run.ts")).declareRun,
    },
    {
      call: "explore <system>",
      description: "find bugs that races, failed calls and crashes cause, without a written check",
      manual: "applications/explore.md",
      load: async () => (await import("./commands/explore.ts")).declareExplore,
    },
    {
      call: "test [paths...]",
      description: "start the system once, and run the regression tests that `save` wrote",
      manual: "applications/findings.md",
      load: async () => (await import("./commands/run-tests.ts")).declareTest,
    },
    {
      call: "sim [workload]",
      description: "run a workload with many seeds in the deterministic simulator",
      manual: "courses/labs.md",
      load: async () => (await import("./commands/sim.ts")).declareSim,
    },
    {
      call: "maelstrom <command> [arguments...]",
      description: "test a Maelstrom program, with exact replay for JavaScript and Go",
      manual: "courses/maelstrom.md",
      load: async () => (await import("./commands/maelstrom/command.ts")).declareMaelstrom,
    },
    {
      call: "lab <folder>",
      description: "test your MIT 6.5840 labs as a real cluster under faults, or with seeds",
      manual: "courses/labs.md",
      load: async () => (await import("./commands/lab.ts")).declareLab,
    },
    {
      call: "scorecard",
      description: "measure how often and how fast generic schedules detect the planted bugs",
      manual: "reference/evidence.md",
      load: async () => (await import("./commands/scorecard.ts")).declareScorecard,
    },
  ],
  "Understand a failure": [
    {
      call: "serve",
      description: "browse runs and campaigns in a local web server",
      manual: "nightly/reports.md",
      load: async () => (await import("./commands/serve.ts")).declareServe,
    },
    {
      call: "report <run-dir>",
      description: "regenerate the HTML report of a run",
      manual: "nightly/reports.md",
      load: async () => (await import("./commands/report.ts")).declareReport,
    },
    {
      call: "explain <code...>",
      description: "look up an anomaly, a claim, a situation or another code in a message",
      manual: "reference/codes.md",
      load: async () => (await import("./commands/explain.ts")).declareExplain,
    },
    {
      call: "repro <run-dir>",
      description: "run a failure again, and measure how often it recurs",
      manual: "nightly/reproduce.md",
      load: async () => (await import("./commands/repro.ts")).declareRepro,
    },
    {
      call: "shrink <run-dir>",
      description: "find the smallest schedule, load and cluster that still have a failure",
      manual: "nightly/reproduce.md",
      load: async () => (await import("./commands/shrink.ts")).declareShrink,
    },
    {
      call: "bisect <run-dir>",
      description: "find the first of several Docker images that has a failure",
      manual: "nightly/reproduce.md",
      load: async () => (await import("./commands/bisect.ts")).declareBisect,
    },
    {
      call: "save <run-dir> [findings...]",
      description: "save a finding of `explore` as a regression test",
      manual: "applications/findings.md",
      load: async () => (await import("./commands/save.ts")).declareSave,
    },
    {
      call: "bundle <run-dir>",
      description: "write a bug report for a failure, and an archive that reproduces it",
      manual: "nightly/reproduce.md",
      load: async () => (await import("./commands/bundle.ts")).declareBundle,
    },
  ],
  "Run every night": [
    {
      call: "campaign <file>",
      description: "run a matrix of workloads, schedules and seeds, with HTML and JUnit reports",
      manual: "nightly/campaigns.md",
      load: async () => (await import("./commands/campaign.ts")).declareCampaign,
    },
    {
      call: "worker",
      description: "execute campaign runs from a Redis queue on this machine",
      manual: "nightly/ci.md",
      load: async () => (await import("./commands/worker.ts")).declareWorker,
    },
    {
      call: "merge <folders...>",
      description: "combine the shards of a campaign into one result",
      manual: "nightly/ci.md",
      load: async () => (await import("./commands/merge.ts")).declareMerge,
    },
  ],
  "Work with recorded histories": [
    {
      call: "check <history...>",
      description: "check recorded histories from Whitewater, Jepsen or Porcupine",
      manual: "workloads/histories.md",
      load: async () => (await import("./commands/check/check.ts")).declareCheck,
    },
    {
      call: "export <history>",
      description: "export a history as EDN for Knossos and Elle, or a run as a Perfetto trace",
      manual: "workloads/histories.md",
      load: async () => (await import("./commands/export.ts")).declareExport,
    },
  ],
  "Maintenance and help": [
    {
      call: "doctor",
      description: "check that Docker and each fault work on this machine",
      manual: "start/troubleshooting.md",
      load: async () => (await import("./commands/doctor.ts")).declareDoctor,
    },
    {
      call: "clean [run]",
      description: "remove clusters left by `run --keep` or by killed runs",
      manual: "systems/docker.md",
      load: async () => (await import("./commands/clean.ts")).declareClean,
    },
    {
      call: "completion <shell>",
      description: "print a completion script for bash or zsh",
      manual: "start/install.md",
      load: async () => (await import("./commands/completion.ts")).declareCompletion(commands),
    },
  ],
};

export const commands: readonly CommandEntry[] = Object.values(commandGroups).flat();
