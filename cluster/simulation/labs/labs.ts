/** One key-value lab of MIT 6.5840 that `whitewater lab` can test. */
export type Lab = {
  /** The name of its folder in the course. */
  readonly name: string;
  /** The folder of its system file and workload, relative to `workloads/systems/mit-6.5840`. */
  readonly described: string;
  readonly nodes: number;
  /** Course files that must not be compiled, because they are test code whose definitions are replaced. */
  readonly hidden: readonly string[];
};

/** Packages of the course that are replaced as a whole. */
export const replacedPackages: readonly string[] = ["labrpc", "tester1", "kvtest1"];

const hiddenIn = (folder: string, ...files: readonly string[]): string[] =>
  files.map((file) => `${folder}/${file}.go`);

/** Labs that build on others come first. `kvraft1` and `kvsrv1` are from 2025 and 2026, the others from 2023 and 2024. */
export const labs: readonly Lab[] = [
  {
    name: "kvraft1",
    described: ".",
    nodes: 3,
    hidden: [
      ...hiddenIn("raft1", "test", "server", "proxy"),
      ...hiddenIn("kvraft1/rsm", "test", "server", "proxy"),
      ...hiddenIn("kvraft1", "test"),
      ...hiddenIn("kvsrv1", "test"),
    ],
  },
  {
    name: "kvraft",
    described: "kvraft",
    nodes: 3,
    hidden: [...hiddenIn("raft", "config", "persister"), ...hiddenIn("kvraft", "config")],
  },
  { name: "kvsrv1", described: "kvsrv1", nodes: 1, hidden: hiddenIn("kvsrv1", "test") },
  { name: "kvsrv", described: "kvsrv", nodes: 1, hidden: hiddenIn("kvsrv", "config") },
];
