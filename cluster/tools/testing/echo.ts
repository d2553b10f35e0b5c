import type { Json } from "../../interfaces/node-env.ts";
import type { NodeProgram } from "../../interfaces/program.ts";

type EchoRules = {
  /** Computes the response to `POST /echo`. */
  readonly echo: (body: Json) => Json;
};

/**
 * The smallest program that uses every port, for tests of the runtime and the drivers.
 *
 * `POST /echo` returns the body. `POST /append` responds once the body is durable, and `GET /file` returns what is on disk.
 * `GET /wall` returns the node's wall clock, and `GET /options` its options. `POST /send` with `{to, text}` sends a frame.
 * `GET /heard` returns the frames received since the last start. `GET /slow` never responds.
 */
export const program: NodeProgram<EchoRules> = {
  rules: { echo: (body) => body },

  start(env, config, rules) {
    const heard: Json[] = [];
    env.trace({ kind: "start" });
    env.log("started");
    env.network.onFrame((from, frame) => heard.push({ from, frame }));
    env.server.serve(({ method, path, body }, respond) => {
      const answer = (value: Json): void => respond({ status: 200, body: value });
      switch (`${method} ${path}`) {
        case "POST /echo":
          answer(rules.echo(body ?? null));
          break;
        case "POST /append":
          env.disk.append("file", String(body), (error) => {
            env.trace({ kind: "appended", text: String(body) });
            answer(error === null ? null : error.message);
          });
          break;
        case "GET /file":
          env.disk.read("file", (content) =>
            answer(content.kind === "records" ? content.records.join("") : null),
          );
          break;
        case "GET /options":
          answer(config.options);
          break;
        case "GET /wall":
          answer(env.clock.wallMs());
          break;
        case "POST /send": {
          const { to, text } = body as { readonly to: string; readonly text: string };
          env.network.send(to, text);
          answer(null);
          break;
        }
        case "GET /heard":
          answer(heard);
          break;
        case "POST /fatal":
          env.fatal(String(body));
          break;
        case "GET /slow":
          break;
        default:
          respond({ status: 404, body: { error: "no such path" } });
      }
    });
  },
};
