/** What a fault did to a node, in the forms that sentences need. */
export type EffectWords = {
  /** A clause with the node as its subject: `was isolated`. */
  readonly clause: string;
  /** What follows `was` in the clause, if it has that verb. */
  readonly participle?: string;
  /** What follows `had`: `a full disk`. */
  readonly noun?: string;
};

export function was(participle: string): EffectWords {
  return { clause: `was ${participle}`, participle };
}

export function had(noun: string): EffectWords {
  return { clause: `had ${noun}`, noun };
}

/** The clause for several nodes, or for an earlier time. A clause without a participle fits both. */
export function clauseWith(verb: "were" | "had been", { clause, participle }: EffectWords): string {
  return participle === undefined ? clause : `${verb} ${participle}`;
}
