name: durability
summary: power losses of all nodes and of a majority, which discard every write that was not synced
# Each power loss waits for acknowledged writes, so it always has something to lose.
sequential: true
faults:
  - { fault: power-loss, nodes: all, survives: none, for: 1s }
  - { fault: power-loss, nodes: majority, survives: none, for: 1s }
  - { fault: power-loss, nodes: all, survives: none, for: 1s }
