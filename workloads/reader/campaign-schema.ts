import {
  duration,
  integer,
  kebabCase,
  key,
  mapping,
  oneOf,
  type Schema,
  sentence,
} from "../yaml/schema.ts";
import { runsMax } from "./expand-matrix.ts";
import { imageSchema } from "./image.ts";
import { keepSchema } from "./keep.ts";
import type { Registries } from "./registries.ts";

const address: Schema = {
  title: `a URL that begins with https:// or http://, or with \${secret.NAME}`,
  type: "string",
  pattern: "^(https?://|\\$\\{secret\\.\\w+\\})",
};

const images: Schema = {
  title: "a list of at least two different images",
  description:
    "Each system runs in each of these instead of the image that its file names, side by side; the campaign's page compares them with the first.",
  type: "array",
  minItems: 2,
  uniqueItems: true,
  items: imageSchema,
};

const maxVacuous: Schema = {
  title: "a percentage from 0% to 100%",
  description:
    "The campaign is vacuous if a larger share of its runs is vacuous, or if every run of a matrix cell is. Default: 20%.",
  type: "string",
  pattern: "^(100|[0-9]{1,2}(\\.[0-9]+)?) ?%$",
};

/** JSON Schema (draft 7) of a campaign file. Which workloads and schedules there are is not in it. */
export function campaignSchema({ subjects, schedules }: Registries): Schema {
  const bug = {
    title: "none, or the id of a planted bug such as M28",
    type: "string",
    pattern: "^(none|[A-Za-z]+[0-9]+)$",
  };
  // Which files lie beside the campaign is not known here; 'examples' are what editors offer.
  const workload = { title: "the name of a workload, or the path of its file", type: "string" };
  const schedule = {
    title: "own, the name of a schedule, or the path of its file",
    type: "string",
    examples: ["own", ...schedules.keys()],
  };
  const keys = {
    name: key(kebabCase, "Equals the file's name."),
    summary: sentence,
    workloads: key(
      listOf("workloads", workload),
      "Names or paths of files beside this one, or names of those that come with Whitewater, without .yaml.",
    ),
    subjects: key(
      listOf("subjects", oneOf(subjects.keys())),
      "Each workload runs on each of these. Default: the workload's own.",
    ),
    systems: key(
      listOf("system files", { title: "the path of a system file", type: "string" }),
      "Each workload runs on each of these, too; the workload `default` is what suits a system.",
    ),
    schedules: key(
      listOf("schedules", schedule),
      "Each workload runs under each of these. Default: own, the workload's own; what suits a system whose leader is known also runs under late-answers.",
    ),
    bugs: key(
      listOf("planted bugs", bug),
      "Each subject runs with each of these rules broken (whitewater list bugs); none is the correct build. Default: none.",
    ),
    images,
    seeds: {
      title: "a range of seeds such as 1..20, a list of them, or { count: 20 }",
      description:
        "Every combination runs once with each seed, from 0 to 4294967295. With count, each campaign uses new random seeds and records them.",
      anyOf: [
        { type: "string", pattern: "^[0-9]+\\.\\.[0-9]+$" },
        { type: "array", minItems: 1, uniqueItems: true, items: integer(0, 0xffff_ffff) },
        mapping("a mapping with count", { count: integer(1, runsMax) }, "count"),
      ],
    },
    duration: key(duration, "Of each run. Default: the workload's own."),
    budget: {
      ...key(duration, "No run begins after it. Default: none."),
      title: "a duration such as 8h or 30m",
    },
    maxVacuous,
    expect: {
      title: "a mapping from entries of this campaign to invalid, such as { M20: invalid }",
      description:
        "Canaries: workloads, subjects, schedules or bugs of this campaign in which an anomaly has to be found. Each is run until it is, five times at most; one that is missed makes the campaign vacuous.",
      type: "object",
      minProperties: 1,
      additionalProperties: { enum: ["invalid"] },
    },
    ping: key(
      address,
      `Called at the end of a campaign that tested something, so that silence can raise an alarm (healthchecks.io and the like). \${secret.NAME} is taken from the environment.`,
    ),
    notify: {
      ...mapping("a mapping with slack or json, each a URL", {
        slack: key(address, "Gets a message as Slack and Mattermost take it."),
        json: key(address, "Gets the same as plain JSON, with the fields of each finding."),
      }),
      description: "Webhooks that are told of each campaign and its new findings.",
      minProperties: 1,
    },
    keep: keepSchema,
  };
  const title = "a campaign: a mapping with at least name, workloads and seeds";
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...mapping(title, keys, "name", "workloads", "seeds"),
  };
}

function listOf(what: string, items: Schema): Schema {
  return { title: `a list of ${what}`, type: "array", minItems: 1, uniqueItems: true, items };
}
