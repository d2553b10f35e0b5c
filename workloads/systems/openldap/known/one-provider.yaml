# The guide's basic setup: n1 is the provider, and n2 a read-only consumer.
extends: ../system.yaml
system: openldap
nodes: 2
variants: { providers: [one] }
