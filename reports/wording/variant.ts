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
