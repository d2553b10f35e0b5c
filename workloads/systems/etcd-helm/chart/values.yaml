# Any image with etcd 3.4 or later on its PATH.
image: quay.io/coreos/etcd:v3.5.30
replicas: 3
