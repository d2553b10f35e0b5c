# Patroni keeps the leader's lease in a ConfigMap, and each member's state on its pod.
apiVersion: v1
kind: ServiceAccount
metadata: { name: patroni }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: patroni }
rules:
  - { apiGroups: [""], resources: [configmaps], verbs: [create, get, list, watch, patch, update, delete] }
  - { apiGroups: [""], resources: [pods], verbs: [get, list, watch, patch, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: patroni }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni }
subjects: [{ kind: ServiceAccount, name: patroni }]
