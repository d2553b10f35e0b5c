import t from "tap";
import { Outages } from "./outages.ts";

/** The fault `a` has crashed `api` in two boots. A third outage follows the similar faults in `suspects`. */
function joins(service: string, suspects: number[]): boolean {
  const trials = new Map([..."aabc"].map((fault, at) => [at + 1, { id: at + 1, fault } as never]));
  const outages = new Outages(trials, () => "api:db:connection");
  const line = { kind: "crashed-service", reason: "", service: "api" } as const;
  for (const id of [1, 2]) outages.add({ ...line, suspects: [id], lastTrial: id });
  outages.add({ ...line, service, suspects, lastTrial: 4 });
  return outages.unexplained(outages.recurring()).length === 0;
}

t.ok(joins("api", [4]));
t.notOk(joins("mailer", [4]), "another service has its own cause");
t.notOk(joins("api", [3, 4]), "either suspect may be innocent");
