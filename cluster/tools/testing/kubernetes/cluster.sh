#!/bin/bash
# A Kubernetes cluster for tests, in Docker containers on an internal network. It needs no image registry.
# The nodes have SYS_ADMIN and no seccomp filter, so run only images that you trust.
#
#   cluster.sh build          installs the tools and builds the images (needs micromamba and Debian's packages)
#   cluster.sh up [IMAGE...]  starts the cluster, and loads the node image, the examples' images and these local images
#   cluster.sh load IMAGE...  loads more local images
#   cluster.sh env            prints the exports for kubectl and helm, which also need the context whitewater-test
#   cluster.sh down           removes the containers, their volumes and the network
#
# A second cluster needs its own WHITEWATER_K8S_NAME and WHITEWATER_K8S_PREFIX (the first two numbers of its addresses).
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../../.." && pwd)
NAME=${WHITEWATER_K8S_NAME:-whitewater-k8s}
PREFIX=${WHITEWATER_K8S_PREFIX:-10.213}
NODES=2
[[ $NAME =~ ^[a-z0-9][a-z0-9-]*$ ]] || { echo "WHITEWATER_K8S_NAME must consist of a-z, 0-9 and hyphens" >&2; exit 2; }
CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/whitewater-test-cluster
TOOLS=$CACHE/tools
STATE=$CACHE/clusters/$NAME
LABEL=whitewater.kubernetes=$NAME
CONTEXT=whitewater-test
EXAMPLES=(whitewater-k8s-etcd:test whitewater-{patroni,tickets-{app,postgres,redis}}:example)

kubectl() { "$TOOLS/bin/kubectl" --kubeconfig "$STATE/kubeconfig" --context "$CONTEXT" --cache-dir "$STATE/cache" "$@"; }
nodes() { docker ps -aq --filter "label=$LABEL"; }
node_image() { (cd "$root" && node --import=./.ci/typescript.mjs --conditions=porcupine-source "$here/node-image.ts" "$@"); }
print_env() { printf 'export KUBECONFIG=%q PATH=%q:"$PATH"\n' "$STATE/kubeconfig" "$CACHE/bin"; }
await() {
  local end=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || { echo "timed out: $*" >&2; return 1; }
    sleep 0.5
  done
}

build() {
  local base systems=$root/workloads/systems
  base=$(node_image bookworm)
  local image=(docker build -q --force-rm --network host --build-arg "BASE_IMAGE=$base")
  [ -x "$TOOLS/bin/kubelet" ] || micromamba create -y -q -p "$TOOLS" -c conda-forge \
    kubernetes-{server,node,client}=1.34.3 kubernetes-helm=4.2.0 coredns=1.8.4
  mkdir -p "$CACHE/bin"
  ln -sf "$TOOLS"/bin/{kubectl,helm} "$CACHE/bin"
  for target in node pause etcd; do
    tar -ch -C "$here" Dockerfile node.sh volumes.sh config -C "$TOOLS" \
      bin/{kube-{apiserver,controller-manager,scheduler,proxy},kubelet,kubectl,coredns} |
      "${image[@]}" --target "$target" -t "whitewater-k8s-$target:test" -
  done
  "${image[@]}" -t whitewater-patroni:example "$systems/patroni-kubernetes"
  for target in app postgres redis; do
    "${image[@]}" --target "$target" -t "whitewater-tickets-$target:example" "$systems/tickets/app"
  done
}

# One self-signed certificate is the authority, the server and the administrator. That is enough for a test cluster.
write_credentials() {
  mkdir -p "$STATE/pki"
  openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /O=system:masters/CN=admin \
    -addext "subjectAltName=IP:$PREFIX.0.11,IP:10.96.0.1,DNS:kubernetes.default.svc" \
    -keyout "$STATE/pki/key.pem" -out "$STATE/pki/cert.pem" 2>/dev/null
  rm -f "$STATE/kubeconfig"
  {
    kubectl config set-cluster test --server "https://$PREFIX.0.11:6443" --embed-certs --certificate-authority "$STATE/pki/cert.pem"
    kubectl config set-credentials admin --embed-certs --client-certificate "$STATE/pki/cert.pem" --client-key "$STATE/pki/key.pem"
    # There is no current context, so a call that does not name one cannot reach the cluster.
    kubectl config set-context "$CONTEXT" --cluster test --user admin
  } >/dev/null
  cp "$STATE/kubeconfig" "$STATE/pki/"
}

load() {
  local jobs=()
  [ -n "$(nodes)" ] || { echo "the cluster is not running: run $0 up" >&2; exit 1; }
  docker image inspect "$@" >/dev/null
  for node in $(nodes); do
    await docker exec "$node" ctr version
    docker save "$@" | docker exec -i "$node" ctr -n k8s.io images import - >/dev/null &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job"; done
}

up() {
  [ "$(docker info --format '{{.CgroupVersion}}')" = 1 ] || { echo "node.sh supports only cgroup v1" >&2; exit 1; }
  [ -z "$(nodes)" ] || { echo "the cluster already exists: run $0 down first" >&2; exit 1; }
  docker image inspect whitewater-k8s-{node,pause}:test "${EXAMPLES[@]}" >/dev/null || { echo "run $0 build first" >&2; exit 1; }
  local agent
  agent=$(node_image)
  # The pods' addresses are inside this subnet, because Docker drops all other addresses on an internal network.
  docker network create --internal --label "$LABEL" --subnet "$PREFIX.0.0/16" "$NAME" >/dev/null
  write_credentials
  for index in $(seq "$NODES"); do
    # Not --privileged: a node gets no host device, and cannot set the clock or load a kernel module.
    docker create --name "$NAME-node$index" --hostname "node$index" --label "$LABEL" \
      --network "$NAME" --ip "$PREFIX.0.1$index" --cgroupns private --tmpfs /run:exec \
      --cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYS_PTRACE --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
      -e "PREFIX=$PREFIX" -e "NODES=$NODES" -e "INDEX=$index" whitewater-k8s-node:test >/dev/null
    docker cp "$STATE/pki" "$NAME-node$index:/pki"
    docker start "$NAME-node$index" >/dev/null
  done
  load whitewater-k8s-pause:test "$agent" "${EXAMPLES[@]}" "$@"
  await kubectl get serviceaccount default
  kubectl apply --server-side -f "$here/config/storage-class.yaml" >/dev/null
  for index in $(seq "$NODES"); do
    await kubectl wait --for condition=Ready "node/node$index" --timeout 5s
    await kubectl get pv "node$index-1"
  done
  echo "the context $CONTEXT is ready after $SECONDS s" >&2
  print_env
}

down() {
  nodes | xargs -r docker rm -fv >/dev/null
  docker network ls -q --filter "label=$LABEL" | xargs -r docker network rm >/dev/null
  rm -rf "$STATE"
}

case ${1:-} in
build | up | load | down) "$@" ;;
env) print_env ;;
*) sed -n '2,11s/^# \?//p' "$0" >&2 && exit 2 ;;
esac
