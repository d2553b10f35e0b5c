// For operations with a `size`. A token is the short form of a large value, from which `expand` derives the full value.
import type { Client } from "../../../cluster/interfaces/system.ts";
import {
  compact,
  compactWithin,
  expand,
} from "../../../cluster/interfaces/utilities/sized-values.ts";
import { type ModelName, models } from "../models/models.ts";
import type { OperationSpec } from "../operation-spec.ts";
import { hasSizes } from "../value-size.ts";

/** Wraps a client so that the system stores full values, while the generator and the history see only their tokens. */
export function withSizedValues(
  client: Client,
  operations: readonly OperationSpec[],
  model: string,
): Client {
  if (!hasSizes(operations)) return client;
  return {
    invoke: (invocation, done) => {
      // The response to a custom operation may contain any text.
      const isOfModel = invocation.f in (models[model as ModelName]?.operations ?? {});
      const sent = { ...invocation, value: mapStrings(invocation.value, expand) };
      client.invoke(sent, ({ value, ...rest }) => {
        const convert = isOfModel && rest.type === "ok" ? compact : compactWithin;
        done({ ...mapStrings(rest, compactWithin), value: mapStrings(value, convert) });
      });
    },
    close: () => client.close(),
  };
}

function mapStrings<Value>(value: Value, convert: (text: string) => string): Value {
  if (typeof value === "string") return convert(value) as Value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((part) => mapStrings(part, convert)) as Value;
  // The resume token of a feed is opaque, and may be long.
  const isToken = (name: string): boolean => name === "token" && convert === compact;
  const entries = Object.entries(value).map(([name, part]) => [
    name,
    isToken(name) ? part : mapStrings(part, convert),
  ]);
  return Object.fromEntries(entries);
}
