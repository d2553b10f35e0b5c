apiVersion: v1
kind: ConfigMap
metadata: { name: bug }
data: { BUG: lost-invalidation }
