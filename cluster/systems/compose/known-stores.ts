import { type Mapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";

/** The names of each store's images and server programs. */
const stores = {
  postgres: /^(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?|pg_ctl(cluster)?|pg_isready)$/,
  mysql: /^(mysqld?|mysqld_safe|mariadbd?|percona)$/,
  redis: /^(redis(-stack)?|valkey|keydb|dragonfly)$/,
  mongodb: /^(mongod?|mongodb(-community)?)$/,
  rabbitmq: /^rabbitmq$/,
  kafka: /^((cp-)?kafka(-native|-server-start(\.sh)?)?|redpanda)$/,
  nats: /^nats(-streaming)?$/,
  memcached: /^memcached$/,
  other:
    /^(activemq|beanstalkd|cassandra|clickhouse|cockroach|couchdb|elasticmq|elasticsearch|etcd|influxdb|localstack|meilisearch|minio|(eclipse-)?mosquitto|mssql|neo4j|nsqd|opensearch|pulsar|scylla|(cp-)?zookeeper)$/,
};

/** What people call a store of any kind. */
export const storeName: RegExp = /(^|[-_])(db|database|broker)$/;

/** A store's client in a health check. The match is one of the names above. */
const probe = /pg_isready|\b[a-z]+(?=-?(admin|cli|ctl|diagnostics)\b)|mongo(?=sh)/;
const otherHost = /([ ,](-h|--host)[ ,=]?|:\/\/)(?!localhost|127\.)[^ ,=]|PGHOST|_UR[IL]\b/;

/**
 * Recognizes a data store or queue from the definition of a Compose service. Only whole names count, because `redis-exporter`
 * and `worker --broker redis` are clients.
 */
export function storeOf(service: string, written: Mapping): string | null {
  const { image, entrypoint, command, build, healthcheck, environment } = written;
  const programs = [entrypoint, command].map((words) => String(words).split(/[\s,]/)[0]);
  const repository = String(image).replace(/(:[^/]*|@.*)$/, "");
  const test = String(mappingIn(healthcheck)["test"]);
  const probed = !otherHost.test(`${test} ${JSON.stringify(environment)}`) && probe.exec(test)?.[0];
  for (const text of [...programs, repository, mappingIn(build)["target"], service, probed]) {
    const name =
      String(text)
        .replace(/[-/]server$/, "")
        .split("/")
        .at(-1) ?? "";
    const store = Object.entries(stores).find(([, pattern]) => pattern.test(name));
    if (store !== undefined) return store[0];
  }
  return null;
}
