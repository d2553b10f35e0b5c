import { stringify } from "yaml";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import type { Service } from "../../systems/compose/convert-service.ts";
import { storeOf } from "../../systems/compose/known-stores.ts";

export type Store = Pick<Service, "name" | "written"> & {
  readonly container: Pick<Service["container"], "env">;
};

type Command = { readonly run: string; readonly expect: string };

const duplicates = "'SELECT ref FROM orders GROUP BY ref HAVING count(*) > 1'";

/** A password is never copied. The command reads it from the service's own variable or file. */
function commandsOf(store: Store): { check?: string; drained?: Command } {
  const { env } = store.container;
  const nameOf = (pattern: string) =>
    Object.keys(env).find((name) => env[name] && new RegExp(`^${pattern}$`).test(name));
  const setting = (pattern: string) => env[nameOf(pattern) ?? ""];
  const password = (prefix: string, pattern: string): string => {
    const name = nameOf(`${pattern}_PASSWORD(_FILE)?`);
    if (name === undefined) return "";
    return name.endsWith("_FILE") ? `${prefix}"$(cat "$${name}")" ` : `${prefix}"$${name}" `;
  };
  switch (storeOf(store.name, store.written)) {
    case "postgres": {
      const user = setting("POSTGRES(QL)?_USER(NAME)?") ?? "postgres";
      const database = setting("POSTGRES(QL)?_(DB|DATABASE)") ?? user;
      const login = `${password("PGPASSWORD=", "POSTGRES(QL)?")}psql -U ${shellWord(user)}`;
      return { check: `${login} -d ${shellWord(database)} -Atc ${duplicates}` };
    }
    case "mysql": {
      const user = setting("(MYSQL|MARIADB)_USER");
      const database = shellWord(setting("(MYSQL|MARIADB)_DATABASE") ?? "DATABASE");
      const secret = password("MYSQL_PWD=", `(MYSQL|MARIADB)${user ? "" : "_ROOT"}`);
      // Recent MariaDB images have no `mysql`.
      const login = `${secret}$(command -v mariadb || echo mysql) -u ${shellWord(user ?? "root")}`;
      return { check: `${login} -D ${database} -Ne ${duplicates}` };
    }
    case "mongodb": {
      const user = setting("MONGO_INITDB_ROOT_USERNAME");
      const secret = password("-p ", "MONGO_INITDB_ROOT");
      const login = user ? `-u ${shellWord(user)} ${secret}--authenticationDatabase admin ` : "";
      const database = shellWord(setting("MONGO_INITDB_DATABASE") ?? "DATABASE");
      const query = "db.orders.find({shipped:null}).forEach(printjson)";
      return { check: `mongosh --quiet ${login}${database} --eval '${query}'` };
    }
    case "redis": {
      const count = `${password("REDISCLI_AUTH=", "(REDIS|VALKEY)")}redis-cli llen`;
      return { drained: { run: `echo $(${count} jobs) $(${count} in-flight)`, expect: "0 0" } };
    }
    case "rabbitmq": {
      const host = shellWord(setting("RABBITMQ_DEFAULT_VHOST") ?? "/");
      const run = `rabbitmqctl -s list_queues -p ${host} messages | ${sumOf(1)}`;
      return { drained: { run, expect: "0" } };
    }
    case "kafka": {
      const groups =
        "kafka-consumer-groups.sh --bootstrap-server localhost:9092 --describe --all-groups";
      return {
        drained: { run: `${groups} | ${sumOf(6)}`, expect: "0" },
      };
    }
    default:
      return { check: "COMMAND" };
  }
}

/** Prints nothing for empty input, so that a failed command does not look like an empty queue. */
function sumOf(column: number): string {
  return `awk '$${column} ~ /^[0-9]/ { sum += $${column} } END { print sum }'`;
}

/** Commented examples of `drained`, `check` and `services`. */
export function storeExamples(stores: readonly Store[]): string {
  const all = stores.map((store) => ({ ...store, ...commandsOf(store) }));
  const drained = all.flatMap(({ name, drained }) => (drained ? { in: name, ...drained } : []));
  const check = all.flatMap(({ name, check: run }) =>
    run ? { name: `orders in ${name} are consistent`, in: name, run, expect: "empty" } : [],
  );
  const services = Object.fromEntries(all.map(({ name }) => [name, { survives: ["kill"] }]));
  return [
    example(
      "drained",
      drained,
      "The checks wait until the queues are empty. Include the jobs that are in flight.",
    ),
    example(
      "check",
      check,
      "Each command runs inside a service, and prints the records that break an invariant.",
    ),
    example(
      "services",
      services,
      "A data store is killed only if you state that it survives. `faults: false` spares a service.",
    ),
  ].join("");
}

function example(key: string, value: object, comment: string): string {
  if (Object.keys(value).length === 0) return "";
  const text = `${comment}\n${stringify({ [key]: value }, { lineWidth: 0 })}`;
  return `\n${text.replace(/^(?=.)/gm, "# ")}`;
}
