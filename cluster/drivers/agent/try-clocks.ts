import { spawn } from "node:child_process";
import { once } from "node:events";
import { patchClock } from "./process-clock.ts";

// Runs alone in a container. Exits with 0 if any program's clock can be skewed, or with 1 and the reason.

const wrongByMs = 3_600_000;
const clockProgram = "process.stdin.on('data', () => process.stdout.write(String(Date.now())))";

async function tryClocks(): Promise<void> {
  const program = spawn(process.execPath, ["-e", clockProgram], {
    stdio: ["pipe", "pipe", "ignore"],
  });
  const ask = async (): Promise<number> => {
    program.stdin.write("?");
    return Number(String((await once(program.stdout, "data"))[0]));
  };
  try {
    await ask();
    const clock = await patchClock(program.pid ?? 0);
    clock.set(wrongByMs);
    const aheadMs = (await ask()) - Date.now();
    if (aheadMs < wrongByMs / 2)
      throw new Error("the clock offset had no effect on a test program");
    clock.set(0);
    if ((await ask()) - Date.now() > wrongByMs / 2)
      throw new Error("the clock offset stays after it is healed");
  } finally {
    program.kill("SIGKILL");
  }
}

tryClocks().then(
  () => process.exit(0),
  ({ message, code = "" }: NodeJS.ErrnoException) => {
    const isDenied = ["EACCES", "EPERM", "EIO"].includes(code);
    const cause = "the kernel does not let root write to the memory of other processes";
    process.stderr.write(isDenied ? `${cause} (${message})` : message);
    process.exitCode = 1;
    process.stderr.end(() => process.exit());
  },
);
