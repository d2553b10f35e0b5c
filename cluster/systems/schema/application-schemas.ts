import {
  integer,
  key,
  mapping,
  type Schema,
  text,
  when,
} from "../../../workloads/src/yaml/schema.ts";

function byService<const S extends Schema>(title: string, additionalProperties: S) {
  const propertyNames = { title: "a name such as api", pattern: "^[A-Za-z][\\w.-]*$" } as const;
  return { title, type: "object", minProperties: 1, propertyNames, additionalProperties } as const;
}

export const localSchema = key(
  when({ type: "object" }, byService("a mapping of commands by service", text), text),
  "For an application: the command that starts it on this machine, or one command for each of its services. For a cluster, which also has `image`: the command that starts a node without Docker.",
);

export const storesSchema = key(
  byService(
    "a mapping of stores by name",
    when({ type: "number" }, integer(1, 65_535), {
      title: "an address such as 127.0.0.1:5432, or the port of a Compose service",
      type: "string",
      pattern: "^([\\w.-]+|\\[[\\da-fA-F:]+\\]):[1-9]\\d{0,4}$",
    }),
  ),
  "The databases and queues of an application that runs with `local`. Each is the address of a running server, or the container port of the Compose service with that name.",
);

export const loadSchema = mapping(
  "a mapping with run, such as { run: k6 run shop.js }",
  {
    run: key(
      { title: "a command", type: "string", pattern: "\\S" },
      "A command that runs with `sh` in the folder of this file, again and again. `BASE_URL` has the address of the entry.",
    ),
  },
  "run",
);
