/**
 * Repeats a real-time run until it proves something, at most three times. If the machine stalls during a fault, the run is
 * correctly `vacuous`, which says nothing about the code under test.
 */
export async function runUntilVerified<Ended extends { readonly verdict: string }>(
  play: () => Promise<Ended>,
): Promise<Ended> {
  let ended = await play();
  for (let plays = 1; plays < 3 && ended.verdict === "vacuous"; plays++) ended = await play();
  return ended;
}
