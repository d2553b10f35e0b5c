# With the default threshold, a short run takes no snapshot.
extends: ../system.yaml
system: pysyncobj
env: { COMPACT_AFTER: "5000" }
