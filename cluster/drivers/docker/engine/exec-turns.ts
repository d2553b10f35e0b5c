// If a container is frozen while the engine starts a command in it, that start never ends, and the engine cannot resume the container.
import { setTimeout as sleep } from "node:timers/promises";
import type { Engine } from "./engine.ts";

type Container = ReturnType<Engine["getContainer"]>;

const pollMs = 20;
const waitMsMax = 3000;
/** The engine's own health check may begin this long before or after it is due. */
const marginMs = 300;
const intervalDefaultNs = 30e9;

/** The latest call of each container that has one in progress. */
const turns = new Map<string, Promise<unknown>>();

/** Runs the calls of one container in order, so that no command is created during a pause call. */
export function inTurn<Result>({ id }: Container, call: () => Promise<Result>): Promise<Result> {
  const result = (turns.get(id) ?? Promise.resolve()).then(call);
  const forget = (): void => void (turns.get(id) === turn && turns.delete(id));
  const turn = result.then(forget, forget);
  turns.set(id, turn);
  return result;
}

/** Pauses the container when no command is starting in it, and its health check is not about to. */
export function pauseBetweenCommands(engine: Engine, container: Container): Promise<unknown> {
  return inTurn(container, async () => {
    const untilMs = performance.now() + waitMsMax;
    while (performance.now() < untilMs && (await isStarting(engine, container)))
      await sleep(pollMs);
    return container.pause();
  });
}

async function isStarting(engine: Engine, container: Container): Promise<boolean> {
  const { ExecIDs: ids, State: state, Config: config } = await container.inspect();
  const lastMs = Math.max(
    ...[state.StartedAt, state.Health?.Log?.at(-1)?.End ?? []].flat().map(Date.parse),
  );
  const dueMs = lastMs + (config.Healthcheck?.Interval || intervalDefaultNs) / 1e6;
  if (state.Health && Math.abs(dueMs - Date.now()) < marginMs) return true;
  // A command that has ended is not found any more.
  const execs = (ids ?? []).map((id) =>
    engine
      .getExec(id)
      .inspect()
      .catch(() => null),
  );
  return (await Promise.all(execs)).some((exec) => exec?.Pid === 0 && exec.ExitCode === null);
}
