import { type Edit, encode, op, type Reader } from "./wasm-binary.ts";

/**
 * WebAssembly has no `goto`, so Go compiles a function into a loop around a switch. Each jump, even that of an `if`, sets the
 * position and repeats the loop. These edits send forward jumps straight to their targets, which is faster to compile and to run.
 * Each backward jump runs the code of `onLoop` first. A function of another shape gets no edits.
 */
export function editJumps(reader: Reader, onLoop: (position: number) => number[]): Edit[] {
  reader.accept(op.block, op.noResult);
  if (!reader.accept(op.loop, op.noResult)) return [];
  let blocks = 0;
  while (reader.accept(op.block, op.noResult)) blocks++;
  if (!reader.accept(op.localGet, 0) || reader.byte() !== op.branchTable) return [];
  // For each position, the block that ends there, counted from the inside.
  const targets: number[] = [];
  for (let left = reader.number(); left >= 0; left--) targets.push(reader.number());
  const edits: Edit[] = [];
  for (let ended = 0, nested = 0; ended <= blocks;) {
    const code = reader.byte();
    if (code === op.end) {
      if (nested > 0) nested--;
      else ended++;
    } else if (code === op.const) {
      const position = reader.number();
      if (!reader.accept(op.localSet, 0) || reader.bytes[reader.at] !== op.branch) continue;
      const from = reader.at++;
      const target = targets[position];
      if (reader.number() !== nested + blocks - ended || target === undefined) continue;
      if (target < ended) edits.push({ from, to: from, code: onLoop(position) });
      else edits.push({ from: from + 1, to: reader.at, code: encode(nested + target - ended) });
    } else {
      if (code >= op.block && code <= op.if) nested++;
      if (!reader.skipOperands(code)) return [];
    }
  }
  return edits;
}
