# OpenLDAP with delta-syncrepl, configured as in https://www.openldap.org/doc/admin26/replication.html.
# The promise under test: after the faults, all servers converge and have every acknowledged write.
system: openldap
summary: OpenLDAP 2.6 with delta-syncrepl
image: &image { packages: [slapd, python3-ldap], suite: trixie }
nodes: 3
port: 389
files:
  /etc/slapd.conf: { from: ./slapd.conf, template: true }
  /etc/dump.ldif: { from: ./dump.ldif, template: true }
command: |
  mkdir -p /data/main /data/log
  test -e /data/main/data.mdb || slapadd -f /etc/slapd.conf -b dc=test -l /etc/dump.ldif
  ulimit -n 1024 # slapd allocates memory for every possible descriptor.
  exec slapd -f /etc/slapd.conf -d sync
version: slapd -VV 2>&1 | head -1
data: /data
survives: [kill, pause, partition, lose-messages, slow-links, power-loss]
rate: 15/s

model: set
consistency: eventual
operations: [add, read]
client: { command: python3 client.py values, image: *image }

variants:
  providers:
    all: {}
    one: { failover: false }
  elements:
    values: {}
    entries: { client: { command: python3 client.py entries } }
