/** The checks that a run adds by itself. A workload cannot name them, so `list checkers` lacks them. */
export const runCheckMeanings: Readonly<Record<string, string>> = {
  availability: "The system must serve requests after the load, and the final reads must succeed.",
  exits: "No node may exit unless a fault stopped it.",
  restarts: "Every node must come back after a fault that left its files intact.",
  terms: "No term may have two leaders. With `durableTerms`, no node's term may go back.",
  operations: "Each member must serve requests after the last fault, as it did before the first.",
  integrity: "Every large value that a read returns must have the bytes that were written.",
  assertions: "No assertion in the code of the system or its client may fail.",
  responses: "No response may be `impossible`, and the client must be able to read each one.",
  "warm-up": "The application must work under load before the first fault.",
  suite: "The application's own test suite must pass.",
  "live-check":
    "The run stopped early for an anomaly that the final check did not confirm. Run it again with `--keep-going`.",
  history:
    "No check of the stored run can be repeated from its history, because the run ended early or was undecided. Choose one with `--checker` or `--model`.",
  reads:
    "After an interrupted start, the requests of `explore.reads` must return what they return after a normal start.",
  "other-trials":
    "An exploration has a finding, and also left something else undecided. If a baseline accepts the finding, the run is still `unknown`.",
  clerks:
    "The clerks of a lab must run in one process. After a restart, new clerks could reuse the ids of earlier ones, so the run is `unknown`.",
  "linearizable-errors":
    "In Maelstrom's `lin-kv`, the errors for a missing key and for a failed precondition must be linearizable too. Maelstrom itself ignores them.",
  "raft-invariants":
    "The traces of a built-in system's nodes must satisfy Raft's invariants, such as one leader for each term.",
  "atomic-commit": "All sites of `two-phase-commit` must follow their votes and the decision.",
  "take-overs":
    "Each new primary of `primary-backup` must start with all that the previous one acknowledged.",
  chunks:
    "In `gfs`, a chunk must never have two primaries, and must regain three healthy replicas.",
};
