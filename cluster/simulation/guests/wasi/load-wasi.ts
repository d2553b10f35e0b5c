// Runs a user's WebAssembly program as a simulated process. A step runs it until it waits for input or a timer. Its clock runs
// ahead of the simulator's while it computes, so a Go program's output stays in `unsent` until the simulator catches up.
import { readFileSync } from "node:fs";
import type { Timer } from "../../../interfaces/node-env.ts";
import type { Guest, Host, StartGuest } from "../guest.ts";
import { Lines } from "../lines.ts";
import { canResume } from "./can-resume.ts";
import { compileProgram } from "./compile-program.ts";
import { OpenFiles } from "./open-files.ts";
import type { Waiting } from "./stop.ts";
import { type Stepper, startOnThread } from "./thread-process.ts";
import { type Program, WasiProcess } from "./wasi-process.ts";

/** A busy loop never yields to the simulator. It works in a real process, so it counts as unsupported after this long. */
const busyNsMax = 2e9;
/** A node that has computed for longer waits for the others. Otherwise its messages would arrive before their own timestamps. */
const leadMsMax = 1;
/** Functions such as `os.Executable` only return this error. Many libraries ignore it, so it counts only if it ends the program. */
const stubError = /(\b\w{1,20}:? )?(not implemented (on|for) wasip1|requires cgo)/i;
/** A step that runs ahead by more than `resendMsMax` and sends over `copiesMax` copies per message counts as a busy loop. */
const [copiesMax, resendMsMax] = [50, 5];

/** Whether a loop has sent the same messages again and again, although no response could reach it. */
function isResending(lines: readonly string[]): boolean {
  const distinct = new Set(lines.map((line) => line.replace(/"msg_id": ?\d+/, "")));
  return lines.length > copiesMax * distinct.size;
}

/** Compiles a WASI program. It behaves the same whether it is resumed or runs on threads. */
export function loadWasi(file: string, selfTest: typeof canResume = canResume): StartGuest {
  const program = compileProgram(file, readFileSync(file));
  let resumes: boolean | undefined;
  return (host) => {
    resumes ??= selfTest(program, host.args);
    return startGuest(program, resumes, host);
  };
}

function startGuest(program: Program, resumes: boolean, host: Host): Guest {
  const { args, seed, clock } = host;
  const unsent: string[] = [];
  const send = (line: string) => stepper && host.stdout(line);
  const stdout = new Lines((line) => (program.isGo ? unsent.push(line) : send(line)));
  /** The panic or the last line of this step. */
  let lastWords = "";
  const stderr = new Lines((line) => {
    if (!lastWords.startsWith("panic: ")) lastWords = line;
    return stepper && host.stderr(line);
  });
  const files = new OpenFiles(host.data, program.isGo, (fd, bytes) =>
    (fd === 1 ? stdout : stderr).write(bytes),
  );
  const launch = { ...program, args, env: {}, seed, busyNsMax };
  let stepper: Stepper | null = resumes
    ? new WasiProcess(launch, files)
    : startOnThread(launch, files);
  let wantsInput = true;
  // Start from a timer, so that the caller can already kill the guest if it hangs at startup.
  let timer: Timer | null = clock.setTimer(0, () => onTimer(0));

  function kill(): void {
    timer?.cancel();
    timer = null;
    stepper?.close?.();
    stepper = null;
  }

  function onTimer(dueNs: number): void {
    timer = null;
    // Rounding may fire a timer a nanosecond early.
    run(Math.max(dueNs, clock.now()));
  }

  function run(nowNs: number): void {
    timer?.cancel();
    timer = null;
    lastWords = "";
    const stop = stepper?.step({ nowNs, wallMs: clock.wallMs() });
    if (stop === undefined || stepper === null) return;
    if (stop.hasSpun) host.lagged?.();
    if (stop.kind === "waiting") {
      const leadMs = ((stop.sinceNs ?? 0) - clock.now()) / 1e6;
      if (leadMs > resendMsMax && isResending(unsent)) host.lagged?.();
      wantsInput = false;
      if (program.isGo && leadMs > leadMsMax) timer = clock.setTimer(leadMs, () => idle(stop));
      else idle(stop);
      return;
    }
    // An unsupported call may have interrupted a line, which would look like invalid JSON.
    if (stop.kind !== "unsupported") stdout.flush();
    // An ending stops the run, so no node sees these lines too early.
    unsent.splice(0).forEach(send);
    stderr.flush();
    kill();
    const stubbed = program.isGo ? stubError.exec(lastWords)?.[0] : undefined;
    const call = `a function that Go lacks on WASI (${stubbed})`;
    host.ended(stubbed === undefined ? stop : { kind: "unsupported", call });
  }

  function idle(stop: Waiting): void {
    unsent.splice(0).forEach(send);
    if (stepper === null) return;
    wantsInput = stop.wantsInput;
    const dueNs = wantsInput && files.hasInput() ? clock.now() : stop.dueNs;
    // A timeout this long means that the program sleeps forever.
    if (dueNs > Number.MAX_SAFE_INTEGER) return;
    timer = clock.setTimer(Math.max(0, dueNs - clock.now()) / 1e6, () => onTimer(dueNs));
  }

  return {
    kill,
    input: (line) => {
      if (stepper === null) return;
      files.addInput(line);
      if (wantsInput) run(clock.now());
    },
  };
}
