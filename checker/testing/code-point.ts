import * as fc from "fast-check";

/** Any Unicode character. fast-check's own units first build a table of all of them, which takes a second. */
export const codePoint: fc.Arbitrary<string> = fc
  .oneof(fc.nat(0x7f), fc.nat(0xd7ff), fc.integer({ min: 0xe000, max: 0x10ffff }))
  .map((code) => String.fromCodePoint(code));
