import type { Counters } from "../../interfaces/control.ts";

/** A writable view of a node's counters. */
export type MutableCounters = { -readonly [Name in keyof Counters]: number };
