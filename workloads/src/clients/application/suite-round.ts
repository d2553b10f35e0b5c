// Decides from its requests whether a round of a suite has failed although its command exited with code 0. A load tool without
// thresholds does that whatever the responses are.
//
// For example, the rounds of the warm-up got status 201 for `POST /carts`, and then sent `GET /carts/*`. A later round has failed if
// it gets status 500, if it gets only status 404 for `POST /carts`, or if it never comes to `GET /carts/*`.

/** The status of a response, or the error of a request that got none. */
export type Outcome = number | string;

/** What the requests of one round showed. */
export type Tally = {
  /** When the first was sent. */
  firstNs?: number;
  requests: number;
  /** The writes that were acknowledged. */
  writes: number;
  slowestMs: number;
  /** By route. A route has no ids, as in `GET /carts/*`. */
  readonly outcomes: Map<string, Outcome[]>;
};

/** A random script may leave out a route that it sends less often than this in a round. */
const frequentMin = 4;

export function newTally(): Tally {
  return { requests: 0, writes: 0, slowestMs: 0, outcomes: new Map() };
}

/** Whether the request was not served, so that it may have taken effect or not. */
export function isError(outcome: Outcome): boolean {
  return typeof outcome === "string" || outcome >= 500 || outcome === 408 || outcome === 429;
}

/** Such as `GET /carts/*: 500`. */
export function errorsIn({ outcomes }: Tally): string[] {
  return [...outcomes].flatMap(([route, all]) =>
    [...new Set(all)].filter(isError).map((one) => `${route}: ${one}`),
  );
}

/** How a round did worse than those of the warm-up, which had no faults. The result completes the sentence "The round ...". */
export function hiddenFailure(round: Tally, warmUp: readonly Tally[]): string | undefined {
  // A suite may test for an error.
  const expectedErrors = warmUp.flatMap(errorsIn);
  const error = errorsIn(round).find((one) => !expectedErrors.includes(one));
  if (error !== undefined) return `got an error that it never got without faults (${error})`;
  for (const route of warmUp[0]?.outcomes.keys() ?? []) {
    const failure = failureAt(route, round, warmUp);
    if (failure !== undefined) return failure;
  }
  if (round.requests === 0) return "exited with code 0";
  if (round.writes === 0) return "made no write, such as a POST, that the application accepted";
  return undefined;
}

/** Only a route that has succeeded in every round of the warm-up must succeed again. */
function failureAt(route: string, round: Tally, warmUp: readonly Tally[]): string | undefined {
  const successesByRound = warmUp.map(({ outcomes }) =>
    (outcomes.get(route) ?? []).filter((one) => Number(one) < 400),
  );
  const fewest = Math.min(...successesByRound.map(({ length }) => length));
  if (fewest === 0) return undefined;
  const outcomes = round.outcomes.get(route);
  if (outcomes === undefined) {
    const isRandom = warmUp.some(({ requests }) => requests !== warmUp[0]?.requests);
    const mayBeChance = isRandom && fewest < frequentMin;
    return mayBeChance ? undefined : `never sent ${route}, as it did without faults`;
  }
  const successes = successesByRound.flat();
  // A request that the suite has cancelled has no outcome.
  if (outcomes.length === 0 || outcomes.some((one) => successes.includes(one))) return undefined;
  return `got only status ${[...new Set(outcomes)].join(" and ")} for ${route}, which had status ${successes[0]} without faults`;
}
