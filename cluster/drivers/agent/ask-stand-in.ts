import { once } from "node:events";
import { request } from "node:http";
import { json } from "node:stream/consumers";
import { type StandInControl, standInControlPort } from "../../interfaces/stand-ins.ts";

/** Calls a method of the stand-in (a fake outside service, such as a payment provider) that shares this network namespace. */
export async function askStandIn<Name extends keyof StandInControl>(
  name: Name,
  ...[args]: Parameters<StandInControl[Name]>
): Promise<ReturnType<StandInControl[Name]>> {
  const sent = request({
    host: "127.0.0.1",
    port: standInControlPort,
    method: "POST",
    agent: false,
  });
  const [response] = await once(sent.end(JSON.stringify({ name, args })), "response");
  return (await json(response)) as ReturnType<StandInControl[Name]>;
}
