/**
 * Repeats a real-time run until it proves something, at most three times. If the machine stalls during a fault, the run is
 * correctly `vacuous`, which says nothing about the code under test.
 */
export async function runUntilVerified<Ended extends { readonly verdict: string }>(
  execute: () => Promise<Ended>,
): Promise<Ended> {
  let ended = await execute();
  for (let attempts = 1; attempts < 3 && ended.verdict === "vacuous"; attempts++)
    ended = await execute();
  return ended;
}
