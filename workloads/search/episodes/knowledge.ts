import { cutAfter, injectionsIn, nameOf, type Plot, type Step } from "./plot.ts";

/** What could be seen from outside between the start of an episode and the start of the next. */
export type EpisodeSeen = {
  readonly situation: string;
  /** Whether all its faults took effect while clients sent writes. */
  readonly isTested: boolean;
  /** Hashes of log templates and their order, exits, kinds of client error, changes of role and assertions. */
  readonly signals: readonly string[];
  /** Each log template, with the number of injections and heals before its first line, and the role of the node. */
  readonly lines: readonly { template: string; actions: number; role?: string | undefined }[];
};

/** A log template. `cause` is the start of an episode after which a node of `role` logged it. */
type Line = {
  readonly episodes: number;
  readonly aims: number;
  readonly cause: readonly Step[];
  readonly role?: string | undefined;
};

/** What the search of one system has learned. */
export type Knowledge = {
  /** The number of episodes that showed each signal, and that reached each situation. */
  readonly signals: ReadonlyMap<string, number>;
  readonly situations: ReadonlyMap<string, number>;
  readonly lines: ReadonlyMap<string, Line>;
  /** The episodes that were the first to show some signals, with a few of those. */
  readonly novel: readonly { readonly plot: Plot; readonly signals: readonly string[] }[];
};

export const noKnowledge: Knowledge = {
  signals: new Map(),
  situations: new Map(),
  lines: new Map(),
  novel: [],
};

/** A log with random words has no end of templates. Beyond these sizes, the search learns nothing new of that kind. */
const knowledgeMax = { signals: 50_000, situations: 20_000, lines: 2000, novel: 200 };

/** Adds the episodes of one boot. `plots` are those of its workload, in order. */
export function learn(
  before: Knowledge,
  plots: readonly Plot[],
  seen: readonly EpisodeSeen[],
): Knowledge {
  const [signals, situations] = [new Map(before.signals), new Map(before.situations)];
  const [lines, novel] = [new Map(before.lines), [...before.novel]];
  for (const episode of seen) {
    const plot = plots[Number.parseInt(episode.situation, 10) - 1];
    if (plot === undefined) continue;
    const fresh = episode.signals.filter((one) => count(signals, one, knowledgeMax.signals) === 1);
    if (fresh.length > 0) novel.push({ plot, signals: fresh.slice(0, 5) });
    if (episode.isTested) count(situations, nameOf(plot), knowledgeMax.situations);
    noteLines(lines, plot, episode);
  }
  const rarest = novel.toSorted((a, b) => rarityOf(b, signals) - rarityOf(a, signals));
  return { signals, situations, lines, novel: rarest.slice(0, knowledgeMax.novel) };
}

/** An episode loses its worth as other episodes show the same signals. */
export function rarityOf(one: Knowledge["novel"][number], counts: Knowledge["signals"]): number {
  return one.signals.reduce((sum, signal) => sum + 1 / (counts.get(signal) ?? 1), 0);
}

/** Returns the new count, or 0 if there is no room. */
function count(counts: Map<string, number>, key: string, sizeMax: number): number {
  if (counts.has(key) || counts.size < sizeMax) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts.get(key) ?? 0;
}

function noteLines(lines: Map<string, Line>, { steps, aim = "" }: Plot, seen: EpisodeSeen): void {
  const aimed = lines.get(aim);
  if (aimed !== undefined) lines.set(aim, { ...aimed, aims: aimed.aims + 1 });
  for (const { template, actions, role } of seen.lines) {
    const known = lines.get(template);
    if (known === undefined && lines.size >= knowledgeMax.lines) continue;
    const cause = cutAfter(steps, actions);
    // A short cause leaves room for more faults. The latest of equal ones gives variety.
    const isShorter = !known || injectionsIn(cause).length <= injectionsIn(known.cause).length;
    const counts = { episodes: (known?.episodes ?? 0) + 1, aims: known?.aims ?? 0 };
    lines.set(template, { ...(isShorter ? { cause, role } : known), ...counts });
  }
}
