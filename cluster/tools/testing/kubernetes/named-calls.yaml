# Fails calls of the ticket shop after their caller and their callee were replaced.
sequential: true
faults:
  - { fault: delete-pod, nodes: worker, for: 1s }
  - { fault: fail-call, caller: worker, callee: payments, call: "POST /charges", how: reset-after }
  - { fault: delete-pod, nodes: postgres, for: 1s }
  - { fault: fail-call, caller: api, callee: postgres, call: "COMMIT 4641", how: close-after }
  - { fault: fail-call, caller: worker, callee: redis, call: "XREADGROUP jobs", how: kill-after }
