# The control of leaked-slot.yaml.
name: prefect-leaked-slot-control
summary: the same load is valid if the database's responses are only delayed
system: ./slots.yaml
duration: 20s
clients: 4
rate: 20/s
operations: [{ f: newLimit }, { f: acquire }]
nemesis:
  faults: [{ fault: delay-responses, caller: prefect, callee: postgres, every: 1s, for: 600ms }]
check: [{ checker: stats }]
