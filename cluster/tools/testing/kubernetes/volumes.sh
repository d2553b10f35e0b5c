#!/bin/bash
# Provides a node's persistent volumes. When a claim is deleted, its volume is wiped and offered again.
set -euo pipefail
[ -e /.dockerenv ] || { echo "run this only in a node's container" >&2; exit 1; }
export KUBECONFIG=/pki/kubeconfig
node=node$INDEX
mkdir -p /var/lib/volumes/released

# Three runs with five claims each fit on one node.
for volume in "$node"-{1..16}; do
  mkdir -p -m 777 "/var/lib/volumes/$volume"
  echo "---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: $volume, labels: { node: $node } }, spec: {
  storageClassName: local, capacity: { storage: 10Gi }, accessModes: [ReadWriteOnce], local: { path: /var/lib/volumes/$volume },
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [$node] }] }] } } } }"
done | kubectl apply --server-side -f -

state='jsonpath={.metadata.name} {.status.phase} {.spec.claimRef.uid}{"\n"}'

recycle() {
  local volume=$1 claim=$2 current
  # The event may be old, and the volume in use again.
  current=$(kubectl get pv "$volume" --ignore-not-found -o "$state") || return
  [ "$current" = "$volume Released $claim" ] || return 0
  # The folder is replaced, because a pod that was deleted by force may still write to it.
  mv "/var/lib/volumes/$volume" "$(mktemp -d -p /var/lib/volumes/released)"
  mkdir -m 777 "/var/lib/volumes/$volume" || return
  kubectl patch pv "$volume" -p '{"spec":{"claimRef":null}}' || return
  rm -rf /var/lib/volumes/released/* || true
}

# The API server ends every watch eventually. A new watch starts with the current state.
while sleep 1; do
  while read -r volume phase claim; do
    if [ "$phase" = Released ] && [ -n "$claim" ]; then
      until recycle "$volume" "$claim"; do sleep 1; done
    fi
  done < <(kubectl get pv -l "node=$node" --watch -o "$state")
done
