import type { Addresses } from "../../../workloads/src/reader/load-campaign.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";

/** The notification URLs of a campaign. An entry is absent if it is not configured or not usable. */
export type FilledAddresses = { readonly [name in keyof Addresses]?: URL };

const variable = /\$\{(secret|env)\.(\w+)\}/g;

/**
 * Replaces `${secret.NAME}` and `${env.NAME}` with environment variables. An unusable address is reported and skipped, because a
 * campaign is worth running even without notifications. No message contains an address, which is itself a secret.
 */
export function fillAddresses(
  addresses: Addresses,
  environment: Readonly<Record<string, string | undefined>>,
  onWarning: (line: string) => void,
): FilledAddresses {
  const filled: { -readonly [name in keyof Addresses]?: URL } = {};
  for (const [key, written] of Object.entries(addresses)) {
    const missing: string[] = [];
    const text = written.replace(variable, (_, kind, name) => {
      const value = environment[name] ?? "";
      if (value === "") missing.push(name);
      if (kind === "secret") addSecret(value);
      return value;
    });
    const label = labels[key as keyof Addresses];
    if (missing.length > 0) {
      onWarning(`${label} is disabled: set ${missing.join(", ")} in the environment`);
    } else if (!/^https?:/.test(text.trim()) || !URL.canParse(text)) {
      onWarning(`${label} is disabled: its URL must start with http:// or https://`);
    } else {
      filled[key as keyof Addresses] = new URL(text);
    }
  }
  return filled;
}

/** The names used in the campaign file. */
export const labels: Readonly<Record<keyof Addresses, string>> = {
  ping: "ping",
  slack: "notify.slack",
  json: "notify.json",
  reportUrl: "reportUrl",
};
