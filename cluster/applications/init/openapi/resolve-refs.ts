import { messageOf } from "porcupine-ts/internal";
import { isMapping, listIn, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";

type Node = Record<string, unknown>;

/** The name under which a schema is referred to, which a discriminator needs. */
export const refNames: WeakMap<object, string> = new WeakMap();

const chainMax = 50;

export function unescapePointer(step: string): string {
  return step.replaceAll("~1", "/").replaceAll("~0", "~");
}

/**
 * Replaces each `$ref` with its target, and returns a sentence for each that is broken. `read` returns the document at a URL.
 * The usual libraries recurse into each target, so a thousand linked schemas exhaust their stack.
 */
export function resolveRefs(rootUrl: string, read: (url: string) => unknown): string[] {
  const documents = new Map([[rootUrl, read(rootUrl)]]);
  const urls = new Map([[documents.get(rootUrl), rootUrl]]);
  const extended = new Map<Node, Node>();
  const notes = new Set<string>();

  function follow(node: unknown, base: string, hops = 0): unknown {
    if (typeof node === "object" && !urls.has(node)) urls.set(node, base);
    if (!isMapping(node) || typeof node["$ref"] !== "string" || extended.has(node)) return node;
    if (hops > chainMax) throw new Error("it leads only to other references");
    const [url = "", pointer = ""] = new URL(node["$ref"], urls.get(node)).href.split("#");
    if (/^[^/]/.test(pointer)) throw new Error("it names an anchor. Use a JSON pointer");
    if (!documents.has(url)) documents.set(url, read(url));
    const steps = decodeURIComponent(pointer).split("/").slice(1).map(unescapePointer);
    let target = steps.length > 0 ? documents.get(url) : follow(documents.get(url), url, hops + 1);
    for (const step of steps) {
      while (target && !Object.hasOwn(target, step)) target = extended.get(target as Node);
      if (!target) throw new Error(`its target has no ${step}`);
      target = follow(Object(target)[step], urls.get(target) ?? url, hops + 1);
    }
    if (!isMapping(target)) return target;
    const name = steps.at(-1) ?? url.replace(/.*\//, "");
    refNames.set(target, name).set(node, name);
    if (Object.keys(node).length === 1) return target;
    extended.set(node, target);
    return node;
  }

  for (const [node, url] of urls) {
    for (const [key, child] of Object.entries(node ?? {})) {
      try {
        (node as Node)[key] = follow(child, url);
      } catch (error) {
        notes.add(`The $ref to ${Object(child).$ref} was not followed: ${messageOf(error)}.`);
      }
    }
  }
  for (const [node, target] of extended) inherit(node, target);
  return [...notes];
}

/** The keys next to a `$ref` add to those of its target. */
function inherit(node: Node, target: Node): void {
  const { required, properties } = node;
  Object.assign(node, { ...target, ...node });
  if (Array.isArray(required)) node["required"] = [...listIn(target["required"]), ...required];
  if (properties) node["properties"] = { ...mappingIn(target["properties"]), ...properties };
}
