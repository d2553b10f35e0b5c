import { key, mapping, matching } from "../yaml/schema.ts";
import type { ValueOf } from "../yaml/schema-value.ts";

/** Which run folders are kept across campaigns. Failures without a note are always kept. */
export type Keep = {
  /** Whether failures that a note marks as known are kept too. Otherwise they expire like other runs. */
  readonly isNotedKept: boolean;
  /** The number of campaigns, including this one, whose other runs keep their folders. */
  readonly nights: number;
  /** The size limit for all campaigns together. Beyond it, the oldest of the other runs are deleted first. */
  readonly bytes: number;
};

export type RawKeep = ValueOf<typeof keepSchema>;

const bytesPerUnit = { MB: 1e6, GB: 1e9, TB: 1e12 } as const;

export const keepSchema = {
  ...mapping("a retention policy such as { valid: 14 campaigns, size: 20GB }", {
    failures: key(
      { title: "always, or until noted", enum: ["always", "until noted"] },
      "With `always`, the folders of failed runs and of runs without a verdict are never deleted. With `until noted`, a failed run expires like other runs once a note marks its finding as known.",
      "always",
    ),
    valid: key(
      matching("a count such as 14 campaigns", "^[1-9][0-9]* campaigns?$"),
      "How long the folders of the other runs are kept, such as `14 campaigns`. The count includes the current campaign. Default: forever.",
    ),
    size: key(
      matching("a size such as 500MB or 20GB", "^[1-9][0-9]*(MB|GB|TB)$"),
      "The size limit for all campaigns with this name in one folder, such as `20GB`. The oldest of the runs that may expire are deleted first. Default: no limit.",
    ),
  }),
  description:
    "The retention policy for run folders, applied when a campaign starts. A campaign whose runs have all expired loses its report too, and stays in the trends. Default: keep everything.",
} as const;

/** `raw` fits the schema. */
export function convertKeep({ failures, valid, size }: RawKeep): Keep {
  const unit = size?.slice(-2) as keyof typeof bytesPerUnit;
  return {
    isNotedKept: failures !== "until noted",
    nights: valid === undefined ? Infinity : Number.parseInt(valid, 10),
    bytes: size === undefined ? Infinity : Number.parseInt(size, 10) * bytesPerUnit[unit],
  };
}
