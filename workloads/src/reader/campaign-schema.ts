import {
  distinctListOf,
  duration,
  integer,
  kebabCase,
  key,
  mapping,
  matching,
  oneOf,
  text,
  when,
} from "../yaml/schema.ts";
import type { ValueOf } from "../yaml/schema-value.ts";
import { imageSchema } from "./image.ts";
import { keepSchema } from "./keep.ts";
import { systemNameSchema } from "./named-system.ts";
import type { Registries } from "./registries.ts";

/** A campaign file as it is written: a matrix of workloads, systems, schedules, bugs, images and seeds. */
export type RawCampaign = ValueOf<ReturnType<typeof campaignSchema>>;

/** An entry of `workloads` with settings of its own. */
export type RawEntry = ValueOf<typeof entry>;

/** The maximum number of runs. More than this indicates a mistake in `seeds`. */
export const runsMax = 100_000;

const address = matching(
  `a URL that begins with https:// or http://, or with \${secret.NAME}`,
  "^(https?://|\\$\\{secret\\.\\w+\\})",
);

const ping = key(
  address,
  `A heartbeat URL for a monitor such as healthchecks.io. Whitewater sends it a POST request at the end, unless the campaign was vacuous, missed a canary or stopped early. \`\${secret.NAME}\` inserts an environment variable.`,
);

const reportUrl = {
  title: `a URL that begins with https:// or http://, and has no placeholders except \${folder}, \${env.NAME} and \${secret.NAME}`,
  description: `The URL at which you publish the campaign's report. Notifications link to it. \`\${folder}\` inserts the name of the campaign's folder, and \`\${env.NAME}\` inserts an environment variable.`,
  type: "string",
  pattern: "^(?=https?://|\\$\\{(env|secret)\\.)(?!.*\\$\\{(?!(folder|(env|secret)\\.\\w+)\\}))",
} as const;

const images = {
  title: "a list of at least two different images",
  description:
    "Images to compare. Each system runs with each image instead of the `image` in its file or variant, and the report compares each image with the first. An entry is one image: a name, `{ build: FOLDER }` or `{ packages: [...] }`. Default: the system file's image.",
  type: "array",
  minItems: 2,
  uniqueItems: true,
  items: imageSchema,
} as const;

const seeds = {
  title: "a range of seeds such as 1..20, a list of them, or { count: 20 }",
  description:
    "The seeds: a range such as `1..20`, a list, or `{ count: 20 }`. Every combination runs once with each seed. A seed is an integer from 0 to 4294967295. A campaign can have at most 100,000 runs.",
  anyOf: [
    { type: "string", pattern: "^[0-9]+\\.\\.[0-9]+$" },
    { type: "array", minItems: 1, uniqueItems: true, items: integer(0, 0xffff_ffff) },
    mapping(
      "a mapping with count",
      {
        count: key(
          integer(1, runsMax),
          "The number of random seeds. Each campaign picks new seeds and records them.",
        ),
      },
      "count",
    ),
  ],
} as const;

const workload = {
  title: "the name of a workload, or the path of its file",
  type: "string",
} as const;

const entry = mapping(
  "a mapping with file, and driver, seeds, duration or share",
  {
    file: key(workload, "The name or path of the workload."),
    driver: key(
      oneOf(["docker", "process", "sim"]),
      "The entry's driver, for a built-in system. It overrides `--driver`, and cannot be combined with `--queue`. Default: `--driver`.",
    ),
    seeds: key(
      seeds,
      "The entry's seeds. A `count` starts at the campaign's first seed. Default: the campaign's `seeds`.",
    ),
    duration: key(duration, "The length of the entry's load. Default: the campaign's `duration`."),
    share: key(
      matching("a percentage from 1% to 100%", "^(100|[1-9][0-9]?) ?%$"),
      "The entry's share of the time for runs. The entries without a share divide the rest. An entry that has used all its seeds leaves its time to the others.",
    ),
  },
  "file",
);

const nameOf = (what: string) =>
  key(
    { title: `the name of ${what}`, type: "string" },
    `The name of ${what}, as this file has it.`,
  );

const exclude = key(
  distinctListOf("a list of combinations", {
    ...mapping("a mapping with workload, system, schedule, bug or image", {
      workload: nameOf("a workload"),
      system: nameOf("a system"),
      schedule: nameOf("a schedule"),
      bug: nameOf("a planted bug"),
      image: nameOf("an image"),
    }),
    minProperties: 1,
  }),
  "The combinations that the campaign leaves out. An entry matches every combination that has all of its values.",
);

const shrink = {
  title: "a percentage up to 50%, a duration such as 15m, or off",
  description:
    "The time for shrinking new findings: a percentage of `budget`, a duration, or `off`. Shrinking never gets more than half of the budget. Without a budget, a percentage refers to the time that the runs took. If this key is absent, each new finding on a real cluster may also take 15 minutes. Default: `10%`.",
  anyOf: [
    { type: "string", pattern: "^(50|[1-4]?[0-9](\\.[0-9]+)?) ?%$" },
    duration,
    { enum: ["off", false] },
  ],
} as const;

const explore = key(
  { title: "true or false", type: "boolean" },
  "Explores each application before the other runs, as `whitewater explore` does. The explorations share up to a third of `budget`. Without a budget, each gets up to 10 minutes. Each of the `images` gets its own exploration. `duration` and `schedules` do not apply to explorations. Default: `false`.",
);

const exploreParts = key(
  integer(1, 256),
  "Divides each exploration into this many runs, so that parallel jobs or workers can share it. Default: one for each CI shard.",
);

const maxVacuous = {
  title: "a percentage from 0% to 100%",
  description:
    "The campaign is `vacuous` if more than this percentage of its runs are vacuous, or if every run of one combination is. Skipped runs do not count. Default: `20%`.",
  type: "string",
  pattern: "^(100|[0-9]{1,2}(\\.[0-9]+)?) ?%$",
} as const;

/** The JSON Schema (draft 7) of a campaign file. It does not restrict the names of workloads and schedules. */
export function campaignSchema(registries: Registries) {
  const bug = matching("none, or the id of a planted bug such as M28", "^(none|[A-Za-z]+[0-9]+)$");
  // The schedules next to the campaign are unknown here. Editors offer the 'examples' as completions.
  const schedule = {
    title: "own, the name of a schedule, or the path of its file",
    type: "string",
    examples: ["own", ...registries.schedules.keys()],
  } as const;
  const keys = {
    name: key(kebabCase, "The name of the campaign, in kebab-case. Use the name of the file."),
    summary: key(text, "A one-sentence description of the campaign."),
    workloads: key(
      distinctListOf("a list of workloads", when({ type: "object" }, entry, workload)),
      "The workloads to run. An entry is the name or path of a file, relative to this file, or the name of a built-in workload. `default` is the default run of each system file in `systems`, and `search` is its search. An entry with settings of its own is a mapping with `file`.",
    ),
    systems: key(
      distinctListOf("a list of systems", systemNameSchema(registries)),
      "The names of built-in systems, or the paths of system files. Each workload runs on each system. Default: the workload's system.",
    ),
    schedules: key(
      distinctListOf("a list of schedules", schedule),
      "Fault schedules, by name or path. Each workload runs with each schedule. `own` is the workload's `nemesis`. Without this key, the default run of a system file also gets `delayed-messages` if the system reports its leader, and `durability` if its `survives` lists `power-loss`. Default: `[own]`.",
    ),
    bugs: key(
      distinctListOf("a list of planted bugs", bug),
      "Planted bugs, from `whitewater list bugs`. Each built-in system runs with each bug. `none` is the correct build. Default: `[none]`.",
    ),
    images,
    exclude,
    seeds,
    duration: key(
      duration,
      "The length of the load in each run. Default: the workload's `duration`.",
    ),
    budget: {
      ...key(
        duration,
        "The time budget. No run starts after this time. For a resumed campaign, the time before the interruption counts too. Default: no limit.",
      ),
      title: "a duration such as 8h or 30m",
    },
    explore,
    exploreParts,
    shrink,
    maxVacuous,
    expect: {
      title: "a mapping from entries of this campaign to invalid, such as { M28: invalid }",
      description:
        "Canaries: workloads, systems, schedules or bugs of this campaign that must produce an anomaly, such as `{ M28: invalid }`. Each canary runs until it is detected, at most five times. A missed canary makes the campaign `vacuous`.",
      type: "object",
      minProperties: 1,
      additionalProperties: { enum: ["invalid"] },
    },
    ping,
    notify: {
      ...mapping("a mapping with slack or json, each a URL", {
        slack: key(address, "The URL of a Slack or Mattermost incoming webhook."),
        json: key(
          address,
          "The URL of a webhook that receives the verdict and the new findings as JSON, in a POST request.",
        ),
      }),
      description: "Webhooks that receive the verdict and the new findings of every campaign.",
      minProperties: 1,
    },
    reportUrl,
    keep: keepSchema,
  } as const;
  const title = "a campaign: a mapping with at least name, workloads and seeds";
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...mapping(title, keys, "name", "workloads", "seeds"),
  } as const;
}
