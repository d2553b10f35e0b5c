/** Something that the system does, and that a campaign must reach: a pattern of its output, or the message of a Sometimes assertion. */
export type State = { readonly log?: string; readonly sometimes?: string };

/** By name. */
export type States = Readonly<Record<string, State>>;
