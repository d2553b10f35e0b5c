import type { NemesisLine } from "../verdict/fault-records.ts";

/** The progress message for a nemesis line, or null if the line is not worth showing. */
export function progressText({ f, value }: NemesisLine): string | null {
  const { id, targets, detail, reason, evidence } = value;
  switch (f) {
    case "inject":
      return `${id}: ${String(targets)} ${JSON.stringify(detail)}`;
    case "healed":
      return `${id}: healed`;
    case "judge":
      return value["healed"] === false ? `${id} outlived its heal: ${evidence}` : null;
    case "skip":
      return `${id}: skipped, ${reason}`;
    default:
      return null;
  }
}
