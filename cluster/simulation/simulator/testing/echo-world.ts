import type { Control, Done, Link } from "../../../interfaces/control.ts";
import type {
  Json,
  NodeName,
  Outcome,
  Request,
  TraceRecord,
} from "../../../interfaces/node-env.ts";
import { program } from "../../../tools/testing/echo.ts";
import { type BackgroundFaults, calm } from "../world/background-faults.ts";
import { createWorld, type World } from "../world/world.ts";

const nodes: readonly NodeName[] = ["n1", "n2", "n3"];

/** Three nodes of the echo program, with helpers for talking to them. */
export type EchoWorld = {
  readonly world: World;
  readonly control: Control;
  /** Everything traced, as text. */
  readonly traced: string[];
  runMs(ms: number): void;
  /** Performs a call of `Control` and runs until it is done. */
  perform(act: (done: Done) => void): void;
  /** Sends a request and runs until it has an outcome. */
  ask(node: NodeName, request: Request, timeoutMs?: number): Outcome;
  body(node: NodeName, path: string): Json;
  send(link: Link, text: string): void;
  /** Returns the strings that the receiving node got over this link since it started. */
  heard(link: Link): readonly string[];
};

export function createEchoWorld(
  options: {
    readonly seed?: number;
    readonly background?: Partial<BackgroundFaults>;
    readonly codecs?: boolean;
    readonly separatesStreams?: boolean;
  } = {},
): EchoWorld {
  const traced: string[] = [];
  const world = createWorld({
    program,
    rules: program.rules,
    nodes,
    options: {},
    seed: options.seed ?? 1,
    background: { ...calm, ...options.background },
    codecs: options.codecs ?? false,
    separatesStreams: options.separatesStreams ?? false,
    onTrace: (node: NodeName, inc: number, record: TraceRecord) =>
      traced.push(`${world.now()} ${node} ${inc} ${JSON.stringify(record)}`),
  });
  const runMs: EchoWorld["runMs"] = (ms) => world.runUntil(world.now() + ms * 1e6);

  function untilDone(start: (done: () => void) => void): void {
    let isDone = false;
    start(() => {
      isDone = true;
    });
    world.runUntil(world.now() + 60e9, () => isDone);
    if (!isDone) throw new Error("not done within a minute");
  }

  const ask: EchoWorld["ask"] = (node, request, timeoutMs = 1000) => {
    let outcome: Outcome | null = null;
    untilDone((done) =>
      world.clientEnv.requester.request(node, request, timeoutMs, (got) => {
        outcome = got;
        done();
      }),
    );
    return outcome as unknown as Outcome;
  };
  const body: EchoWorld["body"] = (node, path) => {
    const outcome = ask(node, { method: "GET", path });
    return outcome.kind === "response" ? outcome.body : outcome.error;
  };

  runMs(10);
  return {
    world,
    control: world.control,
    traced,
    runMs,
    perform: (act) =>
      untilDone((done) =>
        act((error) => {
          if (error !== null) throw error;
          done();
        }),
      ),
    ask,
    body,
    send: ({ from, to }, text) => {
      ask(from, { method: "POST", path: "/send", body: { to, text } });
    },
    heard: ({ from, to }) =>
      (body(to, "/heard") as readonly { from: NodeName; frame: string }[])
        .filter((frame) => frame.from === from)
        .map(({ frame }) => frame),
  };
}

/** `POST /append` of the echo program. */
export function append(text: string): Request {
  return { method: "POST", path: "/append", body: text };
}

export const echo: Request = { method: "POST", path: "/echo", body: "hello" };
