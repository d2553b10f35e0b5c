import type { Finding } from "../../workloads/yaml/finding.ts";
import type { WrittenSystem } from "./written-system.ts";

/** Real stores' responses to writes that may have been applied. */
const ambiguous: readonly (readonly [store: string, answer: string])[] = [
  ["Consul", "500 leadership lost while committing log"],
  ["etcd", '503 {"code":14,"message":"etcdserver: request timed out"}'],
  ["SQL", "500 40003 statement completion unknown: result is ambiguous"],
  [
    "Kafka",
    '500 {"error_code":20,"message":"NOT_ENOUGH_REPLICAS_AFTER_APPEND: Messages are written to the log, but to fewer in-sync replicas than required."}',
  ],
  ["MongoDB", '500 {"code":64,"errmsg":"WriteConcernFailed: waiting for replication timed out"}'],
  ["a proxy", "504 Gateway Timeout"],
];

/** Warns about `fail` and `tryNextNode` patterns that match an ambiguous response, which would blame a correct store. */
export function* warnAnswers(written: WrittenSystem): Generator<Finding> {
  for (const key of ["fail", "tryNextNode"] as const) {
    for (const [at, source] of (written[key] ?? []).entries()) {
      const pattern = new RegExp(source);
      const [store, answer] = ambiguous.find(([, answer]) => pattern.test(answer)) ?? [];
      if (answer === undefined) continue;
      const message =
        `${key}: ${JSON.stringify(source)} matches \`${answer}\` (${store}), but a write may have taken effect after that response. ` +
        "Recording it as failed can make a correct system look invalid. Match only responses that certainly mean no effect";
      yield { path: [key, at], message };
    }
  }
}
