import { createHash } from "node:crypto";
import type { Op } from "porcupine-ts";
import { faultLines } from "../../../nemesis/verdict/fault-records.ts";
import type { EpisodeSeen } from "../../../workloads/search/episodes/knowledge.ts";
import { templateOf } from "../../../workloads/search/episodes/log-template.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { labelOf, type Topology } from "../../interfaces/topology.ts";
import { redactFile } from "../../system-files/archive/redact.ts";

type Episode = {
  readonly situation: string;
  readonly startNs: number;
  actions: number;
  readonly signals: Set<string>;
  readonly lines: Map<string, EpisodeSeen["lines"][number]>;
};

/** A log with random words would have no end of them. */
const perEpisodeMax = { signals: 1000, lines: 200 };
const lineCharsMax = 4096;

/** Collects what each episode of a search shows from outside: log lines, client errors and changes of role. */
export class EpisodeWatch {
  readonly #roles: Topology["roles"];
  readonly #episodes: Episode[] = [];
  /** The latest reported role of each node, and its latest log template. */
  readonly #states = new Map<NodeName, string>();
  readonly #logged = new Map<NodeName, string>();

  constructor({ roles }: Topology) {
    this.#roles = roles;
  }

  /** Takes each line of the history. */
  push(op: Op): void {
    const line = faultLines.read(op);
    if (line?.f === "inject" && line.value.situation && line.value.partOf === undefined) {
      const { situation } = line.value;
      this.#episodes.push({ situation, startNs: op.time, actions: 0, ...nothingSeen() });
    }
    const episode = this.#episodes.at(-1);
    if (episode && (line?.f === "inject" || line?.f === "heal")) episode.actions += 1;
    if (line?.f === "role") {
      const { node, role = "" } = line.value;
      note(episode, `role ${this.#placeOf(node)} ${role}`);
      this.#states.set(node, String(role));
    } else if (line === undefined && op.error !== undefined) {
      note(episode, `client ${op.f} ${op.type} ${templateOf(String(op.error))}`);
    }
  }

  readonly onLog = (node: NodeName, text: string): void => {
    const [episode, template] = [this.#episodes.at(-1), templateOf(text)];
    if (template === null) return;
    note(episode, `log ${this.#placeOf(node)} ${template}`);
    note(episode, `after ${this.#logged.get(node)} ${template}`);
    this.#logged.set(node, template);
    if (!episode || episode.lines.has(template) || episode.lines.size >= perEpisodeMax.lines)
      return;
    // This template is published with the campaign, so it must not have a password that no file declares.
    const masked = templateOf(redactFile("", text.slice(0, lineCharsMax))) ?? "";
    const role = labelOf(this.#roles, node);
    episode.lines.set(template, { template: masked, actions: episode.actions, role });
  };

  /** `late` are the signals that are known only after the run. */
  seen(late: readonly { atNs: number; signal: string }[]): Omit<EpisodeSeen, "isTested">[] {
    for (const { atNs, signal } of late)
      note(
        this.#episodes.findLast(({ startNs }) => startNs <= atNs),
        signal,
      );
    return this.#episodes.map(({ situation, signals, lines }) => ({
      situation,
      // A client's error may hold a secret.
      signals: [...signals].map((one) =>
        createHash("sha256").update(one).digest("base64url").slice(0, 8),
      ),
      lines: [...lines.values()].filter(({ template }) => template !== ""),
    }));
  }

  #placeOf(node: NodeName): string {
    return `${labelOf(this.#roles, node)} ${this.#states.get(node)}`;
  }
}

function nothingSeen(): Pick<Episode, "signals" | "lines"> {
  return { signals: new Set(), lines: new Map() };
}

function note(episode: Episode | undefined, signal: string): void {
  if (episode && episode.signals.size < perEpisodeMax.signals) episode.signals.add(signal);
}
