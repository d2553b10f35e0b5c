import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { requireProcessor } from "../../../agent/processors.ts";

// The kubelet restarts a container as soon as it sees the exit. Hiding the exit keeps a killed node down until the heal.

/**
 * The kernel reports a traced process's exit to its parent only after the tracer has waited for it. This tracer waits only
 * for stops, to pass signals on. It dies with the agent. Node cannot call ptrace, so Perl does.
 */
const tracer = `
my ($pid, $ptrace, $waitid, $prctl) = map { $_ + 0 } @ARGV;
my ($PR_SET_PDEATHSIG, $SEIZE, $CONT, $P_PID, $WSTOPPED) = (1, 0x4206, 7, 1, 2);
syscall($prctl, $PR_SET_PDEATHSIG, 9);
syscall($ptrace, $SEIZE, $pid, 0, 0) == 0 or print "$!" and exit;
print "attached";
close STDOUT;
my $info = "\\0" x 128;
while (syscall($waitid, $P_PID, $pid, $info, $WSTOPPED, 0) == 0) {
  my $signal = unpack("x24 i", $info);
  syscall($ptrace, $CONT, $pid, 0, $signal > 255 ? 0 : $signal);
}
<STDIN>;`;

/** Hides the coming exit of a process from its parent, until the returned function is called. */
export async function hideExit(pid: number): Promise<() => Promise<void>> {
  const { ptrace, waitid, prctl } = requireProcessor();
  const child = spawn("perl", ["-e", tracer, ...[pid, ptrace, waitid, prctl].map(String)], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  const outcome = await text(child.stdout);
  if (outcome !== "attached")
    throw new Error(`cannot trace the container's first process: ${outcome}`);
  return async () => {
    child.kill("SIGKILL");
    await exited;
  };
}
