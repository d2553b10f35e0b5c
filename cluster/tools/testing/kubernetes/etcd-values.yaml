# Values for the etcd-helm example, because the test cluster cannot pull the official image.
image: whitewater-k8s-etcd:test
