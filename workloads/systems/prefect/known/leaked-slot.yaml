# See leaked-slot.md.
name: prefect-leaked-slot
summary: Prefect takes a concurrency slot without a lease when it loses the response to a commit
system: ./slots.yaml
duration: 20s
clients: 4
rate: 20/s
operations: [{ f: newLimit }, { f: acquire }]
nemesis:
  faults: [{ fault: lose-responses, caller: prefect, callee: postgres, every: 1s, for: 600ms }]
check: [{ checker: stats }]
