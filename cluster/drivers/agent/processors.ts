/** The supported processors by Node's names, with the numbers of the system calls that Perl makes for the agents. */
const processors = new Map([
  ["x64", { ptrace: 101, waitid: 247, prctl: 157 }],
  ["arm64", { ptrace: 117, waitid: 95, prctl: 167 }],
]);

/** The same processors, as Docker and Kubernetes name them. */
export const supportedArchitectures: readonly string[] = ["amd64", "arm64"];

export const isSupportedProcessor: boolean = processors.has(process.arch);

/** The system call numbers of this processor. Throws if it is not supported. */
export function requireProcessor(): Readonly<Record<"ptrace" | "waitid" | "prctl", number>> {
  const numbers = processors.get(process.arch);
  if (numbers !== undefined) return numbers;
  throw new Error(`the processor is ${process.arch}, and only x86-64 and arm64 are supported`);
}
