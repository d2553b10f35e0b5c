import {
  byName,
  integer,
  key,
  mapping,
  matching,
  text,
  when,
} from "../../../workloads/src/yaml/schema.ts";

const name = { title: "a name such as api", pattern: "^[A-Za-z][\\w.-]*$" } as const;

export const localSchema = key(
  when({ type: "object" }, byName("a mapping of commands by service", name, text), text),
  "For an application: the command that starts it on this machine, or one command for each of its services. A single command is the service `app`. For a cluster, which also has `image`: the command that starts a node without Docker.",
);

export const storesSchema = key(
  byName(
    "a mapping of stores by name",
    name,
    when(
      { type: "number" },
      integer(1, 65_535),
      matching(
        "an address such as 127.0.0.1:5432, or the port of a Compose service",
        "^([\\w.-]+|\\[[\\da-fA-F:]+\\]):[1-9]\\d{0,4}$",
      ),
    ),
  ),
  "The databases and queues of an application that runs with `local`. Each is the address of a running server, or the container port of the Compose service with that name.",
);

export const loadSchema = mapping(
  "a mapping with run, such as { run: k6 run shop.js }",
  {
    run: key(
      matching("a command", "\\S"),
      "A command that runs with `sh` in the folder of this file, again and again. `BASE_URL` has the address of the first entry service, and each also has a variable such as `BASE_URL_ADMIN_API`. The file cannot also have `operations`, `journeys`, `client`, `model`, `users`, `auth`, `headers` or `rate`. A workload for this system has `operations: [{ f: suite }]`. It cannot set `rate`, `groups` or `phases`, and its `clients` has no effect.",
    ),
  },
  "run",
);
