extends: ../system.yaml
system: tickets-kubernetes
kubernetes: { manifests: [./manifests] }
