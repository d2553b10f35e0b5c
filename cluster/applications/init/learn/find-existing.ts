// Finds the objects that the application has without any write. Their ids may differ after each boot, so a journey reads them too.

import { leavesOf } from "../find-value.ts";
import { nounOf, parametersIn } from "../openapi/endpoints.ts";
import { member } from "../quote.ts";
import { harmfulWords, wordsOf } from "../words.ts";
import { bindPath, itemEndpoint } from "./bind-path.ts";
import { runSteps, withSources } from "./confirm.ts";
import { withReturned } from "./find-checks.ts";
import { type Application, guessIds, lookupOf } from "./find-reads.ts";
import type { Write } from "./learned-write.ts";

const ownAccount = /\/(me|user|self|whoami)$/;

/** The client's account, and the first item of each list. */
export async function findExisting(application: Application): Promise<Write[]> {
  const { client, endpoints, supplied } = application;
  const found: Write[] = [];
  const reads = endpoints.filter(({ method }) => method === "GET");
  for (const read of reads.sort((a, b) => a.shape.length - b.shape.length)) {
    const isAccount = ownAccount.test(read.shape) && !read.shape.includes("{");
    const user = isAccount ? read : itemEndpoint(endpoints, read);
    const variable = `existing_${endpoints.indexOf(read)}`;
    const target = bindPath(read, variable, found, supplied);
    if (!user || !target || harmfulWords.test(wordsOf(read.shape))) continue;
    const { needs, ids } = target;
    const request = lookupOf(application, read, ids);
    const { values } = await runSteps(client, needs);
    const response = await client.send(request, values);
    const leaf = leavesOf(response.body).find(({ path }) => path.includes(0));
    const item = isAccount ? [] : leaf?.path.slice(0, leaf.path.indexOf(0) + 1);
    if (!response.isOk || !item) continue;
    const blank = { variable, needs, args: {}, request, sources: {} };
    const step = withReturned(blank, values, response, item);
    const name = parametersIn(user.path)[ids.length] ?? "id";
    const [id] = guessIds(name, read, step, withSources(step, values, response));
    if (id === undefined) continue;
    found.push({
      ...step,
      verb: "existing",
      noun: isAccount ? "user" : nounOf(read),
      places: new Map([[`${read.shape}/{}`, [...ids, id]]]),
      lookup: request,
      expect: `[${id}, ${member("body", [...item.slice(0, -1), "length"])}].join()`,
      by: "id",
    });
  }
  return found;
}
