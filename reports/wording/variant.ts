import type { RunResult } from "../result.ts";

/** `reads=serializable,nodes=5`, as `--variant` takes it. Empty without a variant. */
export function formatVariant(variant: Readonly<Record<string, string>> = {}): string {
  return Object.entries(variant)
    .map(([dimension, value]) => `${dimension}=${value}`)
    .join(",");
}

/** `etcd (reads=serializable, nodes=5)`. The spaces let a table cell wrap. */
export function withVariantName(name: string, variant?: Readonly<Record<string, string>>): string {
  const text = formatVariant(variant);
  return text === "" ? name : `${name} (${text.replaceAll(",", ", ")})`;
}

/** `etcd (nodes=5)`, or `raft-kv with planted bug M28`. */
export function systemInWords({ subject, variant, bug }: RunResult): string {
  return withVariantName(subject, variant) + (bug === null ? "" : ` with planted bug ${bug}`);
}
