import type Docker from "dockerode";

const heavy = /^(POST \/containers\/(create|[^/]+\/start)\b|DELETE \/containers\/)/;
const runningMax = 8;

/**
 * Creates, starts and removes only a few containers at a time. The engine works on all calls at once, so with 50 nodes each
 * call would take as long as all of them, and exceed its time limit. Kills and pauses never wait.
 */
export function limitHeavyCalls({ modem }: Pick<Docker, "modem">): void {
  const dial = modem.dial.bind(modem);
  const waiting: (() => void)[] = [];
  let unfinished = 0;
  modem.dial = (options, callback) => {
    if (!heavy.test(`${options.method} ${options.path}`)) return dial(options, callback);
    const send = (): void =>
      dial(options, (error, result) => {
        unfinished -= 1;
        waiting.shift()?.();
        callback?.(error, result);
      });
    unfinished += 1;
    if (unfinished > runningMax) waiting.push(send);
    else send();
  };
}
