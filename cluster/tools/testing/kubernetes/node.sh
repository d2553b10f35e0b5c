#!/bin/bash
# The main process of a node's container. Node 1 also runs the control plane and the cluster's DNS.
set -euo pipefail
[ -e /.dockerenv ] || { echo "run this only in a node's container" >&2; exit 1; }
cd /etc/kubernetes
sed -i "s/@PREFIX@/$PREFIX/g; s/@INDEX@/$INDEX/g" ./*.yaml cni.conflist Corefile
install -D cni.conflist /etc/cni/net.d/10-pods.conflist
address=$PREFIX.0.1$INDEX
# Only the node's copy of the kubeconfig has a current context.
kubectl --kubeconfig /pki/kubeconfig config use-context whitewater-test

# /proc/sys stays read-only, except for this network namespace. The cgroup mounts show only this container's subtree.
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,rw /proc/sys/net
for hierarchy in $(findmnt -n -l -t cgroup,cgroup2 -o TARGET); do mount -o remount,bind,rw "$hierarchy"; done
ln -s /dev/null /dev/kmsg
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp)
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
mount --make-rshared /

# No resolver and no default route, so that nothing can try to leave the network.
echo "nameserver 127.0.0.1" >/etc/resolv.conf
ip route del default 2>/dev/null || true
ip route add 10.96.0.0/16 dev eth0
for other in $(seq "$NODES"); do
  [ "$other" = "$INDEX" ] || ip route add "$PREFIX.$other.0/24" via "$PREFIX.0.1$other"
done
echo 1 >/proc/sys/net/ipv4/ip_forward

run() { "$@" >"/var/log/$1.log" 2>&1 & }
run containerd --config containerd.toml
if [ "$INDEX" = 1 ]; then
  run etcd --data-dir /run/etcd
  # With Debian's etcd 3.4.23, the watch cache lags and a watch fails with "Too large resource version".
  run kube-apiserver --etcd-servers http://127.0.0.1:2379 --watch-cache=false --advertise-address "$address" \
    --service-cluster-ip-range 10.96.0.0/16 --allow-privileged --authorization-mode RBAC \
    --tls-cert-file /pki/cert.pem --tls-private-key-file /pki/key.pem --client-ca-file /pki/cert.pem \
    --kubelet-client-certificate /pki/cert.pem --kubelet-client-key /pki/key.pem --kubelet-preferred-address-types InternalIP \
    --service-account-issuer test --service-account-key-file /pki/key.pem --service-account-signing-key-file /pki/key.pem
fi
until kubectl --kubeconfig /pki/kubeconfig get --raw /readyz >/dev/null 2>&1; do sleep 0.5; done
if [ "$INDEX" = 1 ]; then
  run kube-controller-manager --kubeconfig /pki/kubeconfig --leader-elect=false --secure-port 0 \
    --service-account-private-key-file /pki/key.pem --root-ca-file /pki/cert.pem
  run kube-scheduler --kubeconfig /pki/kubeconfig --leader-elect=false --secure-port 0
  run coredns -conf Corefile
fi
run ./volumes.sh
run kube-proxy --config kube-proxy.yaml
run kubelet --config kubelet.yaml --kubeconfig /pki/kubeconfig --node-ip "$address"
# The container ends if any of these programs does.
wait -n
