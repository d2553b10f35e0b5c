# ZooKeeper 3.9 from Debian 13. It syncs its log and compares digests of its data by default:
# https://zookeeper.apache.org/doc/r3.9.3/zookeeperAdmin.html
# The checks are the guarantees of its documentation: ordered writes, and reads that never go back in time within a session.
extends: ./session.yaml
system: zookeeper-current
summary: ZooKeeper 3.9
image: { packages: [zookeeper, default-jre-headless], suite: trixie }
env:
  CLASSPATH: /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar:/usr/share/java/commons-cli.jar
  # The JVM starts faster with the first two. Without the third, a server that is added again may take a minute to notice.
  JDK_JAVA_OPTIONS: -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dzookeeper.fastleader.maxNotificationInterval=2000
# A server rewrites its configuration in a membership change, so the script writes it only once.
command: |
  mkdir -p /data /conf && echo ${index} > /data/myid
  test -f /conf/zoo.cfg || cat > /conf/zoo.cfg <<'END'
  dataDir=/data
  tickTime=250
  initLimit=40
  syncLimit=12
  snapCount=500
  reconfigEnabled=true
  standaloneEnabled=false
  skipACL=yes
  admin.enableServer=false
  ${nodes.map((name, at) => "server." + (at + 1) + "=" + name + ":2888:3888;2181").join("\n")}
  END
  exec java org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
client: { image: { packages: [python3, python3-kazoo], suite: trixie } }
admin:
  leave: |
    until java org.apache.zookeeper.ZooKeeperMain -server ${others} reconfig -remove ${index}; do sleep 1; done
  join: |
    until java org.apache.zookeeper.ZooKeeperMain -server ${others} reconfig -add 'server.${index}=${node}:2888:3888;2181'; do sleep 1; done
