import { once } from "node:events";
import { chmodSync, chownSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { execa } from "execa";
import type { Test } from "tap";
import { findFreePort } from "../../../tools/testing/redis-server.ts";

/** It looks like a mark, which must not leave the proxy either. */
export const password = "hunter7399999";

/** The databases refuse to run as root. */
const owner = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;

/** Makes a folder with a certificate, so that the server offers TLS. */
async function prepare(t: Test) {
  const cwd = mkdtempSync(join(tmpdir(), "whitewater-database-"));
  if (owner) chownSync(cwd, owner.uid, owner.gid);
  t.teardown(() => rmSync(cwd, { recursive: true }));
  const run = execa({ cwd, ...owner });
  await run`openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key -out cert`;
  chmodSync(join(cwd, "key"), 0o600);
  async function serve(program: string, flags: string[], ready: RegExp): Promise<void> {
    const server = run(program, flags, { reject: false });
    t.teardown(async () => {
      server.kill(program === "mongod" ? "SIGKILL" : "SIGQUIT");
      await server;
    });
    await new Promise<void>((resolve, reject) => {
      for (const output of [server.stdout, server.stderr])
        output.on("data", (chunk) => ready.test(`${chunk}`) && resolve());
      void server.then(({ stderr }) => reject(new Error(stderr)));
    });
  }
  return { cwd, run, serve, port: await findFreePort() };
}

/** In both databases, the user `strict` may log in only with TLS. */
export async function startPostgres(t: Test): Promise<number> {
  const { cwd, run, serve, port } = await prepare(t);
  await run`initdb --no-sync -U admin -D data`;
  const rules =
    "local all admin trust\nhost all app all scram-sha-256\nhostssl all strict all trust\n";
  writeFileSync(join(cwd, "data/pg_hba.conf"), rules);
  const tls = ["--ssl=on", `--ssl_cert_file=${cwd}/cert`, `--ssl_key_file=${cwd}/key`];
  await serve(
    "postgres",
    ["-F", "-D", "data", "-h", "127.0.0.1", "-p", `${port}`, "-k", cwd, ...tls],
    /ready to accept/,
  );
  const input = `CREATE USER app PASSWORD '${password}'; CREATE USER strict; CREATE DATABASE app OWNER app;`;
  await run({ input })`psql -h ${cwd} -p ${port} -U admin postgres`;
  return port;
}

/** Starts the `mysqld` on the PATH, which may be MariaDB's. */
export async function startMysql(t: Test): Promise<number> {
  const { cwd, run, serve, port } = await prepare(t);
  const data = ["--no-defaults", `--datadir=${cwd}/data`];
  if ((await run`mysqld --version`).stdout.includes("MariaDB"))
    await run`mariadb-install-db ${data} --skip-test-db`;
  else await run`mysqld ${data} --initialize-insecure`;
  writeFileSync(
    join(cwd, "init.sql"),
    `CREATE DATABASE app;\nCREATE USER app IDENTIFIED BY '${password}';\nCREATE USER strict REQUIRE SSL;\nGRANT ALL ON app.* TO app, strict;\n`,
  );
  const files = [
    `--socket=${cwd}/socket`,
    `--init-file=${cwd}/init.sql`,
    `--ssl-cert=${cwd}/cert`,
    `--ssl-key=${cwd}/key`,
  ];
  const limits = ["--max-allowed-packet=64M", "--local-infile=1", "--loose-mysqlx=0"];
  await serve(
    "mysqld",
    [...data, ...files, ...limits, "--bind-address=127.0.0.1", `--port=${port}`],
    /ready for connections/,
  );
  return port;
}

/** Starts a single server, or the only member of a replica set. */
export async function startMongo(t: Test, isReplicaSet = false): Promise<number> {
  const { cwd, run, serve, port } = await prepare(t);
  const flags = ["--dbpath", cwd, "--nounixsocket", "--bind_ip", "127.0.0.1", "--port", `${port}`];
  await serve(
    "mongod",
    [...flags, ...(isReplicaSet ? ["--replSet", "rs"] : [])],
    /startup complete/,
  );
  const setup = `
import pymongo, time
client = pymongo.MongoClient("127.0.0.1", ${port}, directConnection=True)
if ${Number(isReplicaSet)}: client.admin.command("replSetInitiate")
while not client.is_primary: time.sleep(0.1)
client.app.command("createUser", "app", pwd="${password}", roles=["readWrite"])
client.app.create_collection("notes")`;
  await run`/usr/bin/python3 -c ${setup}`;
  return port;
}

/** Stores the body of each POST under its path, and returns it in chunks. */
export async function startHttp(t: Test): Promise<number> {
  const bodies = new Map<string | undefined, string>();
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    if (request.method === "POST") bodies.set(request.url, await text(request));
    else response.write(bodies.get(request.url) ?? "");
    response.end();
  }).listen(0, "127.0.0.1");
  t.teardown(() => server.close().closeAllConnections());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}
