// Usage: LIBRARY PORT. Makes one call for each line of JSON, and prints its first value or its error.
const [library, port] = [process.argv[2], Number(process.argv[3])];
const address = { host: "127.0.0.1", port };
const login = { ...address, user: "app", password: "hunter7399999", database: "app" };
const numbered = (sql, count = 0) => sql.replaceAll("?", () => `$${++count}`);
const first = (rows) => Object.values(rows[0] ?? {})[0];
const ignore = () => {};

const libraries = {
  async pg() {
    const client = new (require("pg").Client)(login).on("error", ignore);
    await client.connect();
    return async (sql, ...values) => first((await client.query(numbered(sql), values)).rows);
  },
  async postgres() {
    const client = require("postgres").default({ ...login, max: 1, fetch_types: false, onnotice: ignore });
    return async (sql, ...values) => first(await client.unsafe(numbered(sql), values, { prepare: true }));
  },
  async mysql2() {
    const client = (await require("mysql2/promise").createConnection(login)).on("error", ignore);
    return async (sql, ...values) => first((await (values.length ? client.execute(sql, values) : client.query(sql)))[0]);
  },
  async mariadb() {
    const client = await require("mariadb").createConnection({ ...login, allowPublicKeyRetrieval: true });
    client.on("error", ignore);
    return async (sql, ...values) => first(await (values.length ? client.execute(sql, values) : client.query(sql)));
  },
  async mongoose() {
    const mongoose = require("mongoose");
    await mongoose.connect(`mongodb://app:${login.password}@127.0.0.1:${port}/app?directConnection=true`, { autoCreate: false });
    const Note = mongoose.model("Note", new mongoose.Schema({ _id: String, body: String }, { versionKey: false }));
    let session;
    return async (verb, _id, body) => {
      if (verb === "BEGIN") (session = await mongoose.startSession()).startTransaction();
      if (verb === "COMMIT") await session.commitTransaction().finally(() => (session = undefined));
      if (verb === "insert") await Note.create([{ _id, body }], { session });
      if (verb === "update") await Note.updateOne({ _id }, { body }, { session });
      if (verb === "find") return (await Note.findById(_id, "-_id", { session }))?.body;
    };
  },
  async ioredis() {
    const client = new (require("ioredis"))({ ...address, enableReadyCheck: false, retryStrategy: null }).on("error", ignore);
    return (...words) => client.call(...words);
  },
  async "node-redis"() {
    const client = require("redis").createClient({ RESP: 3, socket: { ...address, reconnectStrategy: false } });
    await client.on("error", ignore).connect();
    return (...words) => client.sendCommand(words);
  },
  async fetch() {
    return async (method, path, body) => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, body });
      if (!response.ok) throw new Error(`status ${response.status}`);
      return response.text();
    };
  },
};

libraries[library]().then(async (call) => {
  for await (const line of require("node:readline").createInterface(process.stdin)) {
    const result = call(...JSON.parse(line)).then((value) => ({ value: value || null }), (error) => ({ error: `${error}` }));
    console.log(JSON.stringify(await result));
  }
  process.exit();
});
