import { readFileSync } from "node:fs";
import type { Timer } from "../../interfaces/node-env.ts";
import type { Guest, Host, StartGuest } from "../guest.ts";
import { Lines } from "../lines.ts";
import { canResume } from "./can-resume.ts";
import { compileProgram } from "./compile-program.ts";
import { OpenFiles } from "./open-files.ts";
import { type Stepper, startOnThread } from "./thread-process.ts";
import { type Program, WasiProcess } from "./wasi-process.ts";

/** A busy loop never yields to the simulator. It works in a real process, so it counts as unsupported after this long. */
const busyNsMax = 2e9;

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
  const stdout = new Lines((line) => stepper && host.stdout(line));
  const stderr = new Lines((line) => stepper && host.stderr(line));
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
    const stop = stepper?.step({ nowNs, wallMs: clock.wallMs() });
    if (stop === undefined || stepper === null) return;
    if (stop.kind === "waiting") {
      wantsInput = stop.wantsInput;
      // A timeout this long means that the program sleeps forever.
      if (stop.dueNs > Number.MAX_SAFE_INTEGER) return;
      timer = clock.setTimer((stop.dueNs - clock.now()) / 1e6, () => onTimer(stop.dueNs));
      return;
    }
    // An unsupported call may have interrupted a line, which would look like invalid JSON.
    if (stop.kind !== "unsupported") stdout.flush();
    stderr.flush();
    kill();
    host.ended(stop);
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
