/**
 * The probability (0..1) that the next `without` runs all miss something that `seen` of `runs` runs showed, if nothing has
 * changed. Jeffreys' prior accounts for small samples: after 1 of 1, one miss has a probability of 1 in 4.
 */
export function chanceOfAbsence(seen: number, runs: number, without: number): number {
  let chance = 1;
  for (let run = 0; run < without; run++) chance *= (runs - seen + 0.5 + run) / (runs + 1 + run);
  return chance;
}
