/**
 * Random distributions for the hot path. They use only sums and products of integers in doubles, which every machine rounds
 * the same way. The bias of less than one in a million is irrelevant here.
 */
import type { Rng } from "../../../interfaces/utilities/rng.ts";

/** Where the random bits come from. */
export type Source = Pick<Rng, "uint32">;

/** An integer in `0..span-1`, for spans up to 2^32. */
export function below(rng: Source, span: number): number {
  return Math.floor((rng.uint32() * span) / 0x1_0000_0000);
}

/** An integer in `min..max`, inclusive. */
export function between(rng: Source, min: number, max: number): number {
  return min + below(rng, max - min + 1);
}

/** Returns true with a probability of `permille` thousandths. */
export function isDrawn(rng: Source, permille: number): boolean {
  return permille > 0 && below(rng, 1000) < permille;
}
