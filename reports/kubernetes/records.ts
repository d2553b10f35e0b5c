export const kubernetesFile = "kubernetes.jsonl";

/** A field that the line lacks is an empty string. */
type Line<Field extends string> = Readonly<{ time: number } & Record<Field, string>>;

export type PodRecord = Line<"node" | "pod" | "uid" | "machine" | "state">;
export type ServiceRecord = Line<"service"> & { readonly nodes: readonly string[] };
export type EventRecord = Line<"node" | "object" | "type" | "reason" | "message">;

/** The lines of `kubernetesFile` by kind, in time order. */
export type KubernetesRecords = {
  readonly pods: PodRecord[];
  readonly services: ServiceRecord[];
  readonly events: EventRecord[];
  /** If the file ends within a line, nothing is known after this time. */
  readonly truncatedAt: number | null;
};
