import type { Anomaly } from "../contracts/anomaly.ts";
import { storyOf } from "../contracts/story.ts";
import { type Answer, isAbsent } from "./answers.ts";

/** A response that contradicts other responses. */
export type Contradiction = {
  readonly kind: Anomaly["kind"];
  readonly wrong: Answer;
  readonly others: readonly Answer[];
  /** The problem, worded to follow the response's description. */
  readonly why: string;
};

/** The maximum number of earlier responses of the same session shown in a story. */
const earlierMax = 3;

/** `zxid 0x200000017`, as ZooKeeper's logs have it. */
function zxidOf({ zxid }: Pick<Answer, "zxid">): string {
  return `zxid 0x${zxid.toString(16)}`;
}

/** `session 7's get k1 (absent, zxid 0x100000005) at n2`. */
export function describe(answer: Answer): string {
  const { node } = answer.end;
  return `${withoutServer(answer)}${node === undefined ? "" : ` at ${node}`}`;
}

function withoutServer(answer: Answer): string {
  const { call, key, session } = answer;
  const { ifVersion } = answer.given;
  const condition = ifVersion === undefined ? "" : ` if version ${ifVersion}`;
  return `session ${session}'s ${call.f} ${key}${condition} (${outcomeOf(answer)}${zxidOf(answer)})`;
}

function outcomeOf({ kind, end, told }: Answer): string {
  const { value = null, version, number } = told;
  if (kind === "refusal") return `rejected: ${end.error}, `;
  if (kind === "read")
    return isAbsent(told)
      ? "absent, "
      : `${JSON.stringify(value).slice(0, 40)}, version ${version}, `;
  if (number !== undefined) return `number ${number}, `;
  return version === undefined ? "" : `created version ${version}, `;
}

/** Builds an anomaly that includes the session's path across servers. `answers` lists all responses in call order. */
export function anomalyOf(
  { kind, wrong, others, why }: Contradiction,
  answers: readonly Answer[],
): Anomaly {
  const earlier = answers.filter(
    ({ session, call }) => session === wrong.session && call.index < wrong.call.index,
  );
  const events = [...new Set([...earlier.slice(-earlierMax), ...others, wrong])].map((one) => ({
    who: `server ${one.end.node ?? ""}`.trim(),
    time: one.end.time,
    text: withoutServer(one),
    ...(one === wrong && { mark: "wrong" as const }),
  }));
  return {
    kind,
    key: wrong.key,
    operation: wrong.call.index,
    related: others.map(({ call }) => call.index).sort((a, b) => a - b),
    reason: `${describe(wrong)} ${why}`,
    story: storyOf(
      `The responses to session ${wrong.session}, and the responses that they contradict`,
      events,
    ),
  };
}
