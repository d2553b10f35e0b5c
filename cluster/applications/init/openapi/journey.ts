// Each journey creates its own objects, also its parents, and deletes only an extra object that nothing refers to.
// No deletion can then cascade to a checked object, no two writes race, and no client needs another user's data.
// A marker is a text field that gets a unique value, which the `eventually` check then expects in the object's read.

import { embed, identifier, literal, member } from "../quote.ts";
import { freeName, objectOf, type Request, type Step, withRequestKey } from "../steps.ts";
import { oftenUnique, referredNoun } from "../words.ts";
import { actionName, actionRequest } from "./actions.ts";
import { buildRequest } from "./build-request.ts";
import { type Endpoint, labelOf } from "./endpoints.ts";
import { idInItem, inItem, listOf, readingOf } from "./find-in-list.ts";
import type { KnownObject } from "./reads-around.ts";
import { findReferenced, parentShapeOf, type Resource } from "./resources.ts";
import { type Field, findField, plainName } from "./schema.ts";
import { textFields, uniqueExpression } from "./unique-value.ts";

export type JourneyOptions = {
  readonly resources: readonly Resource[];
  /** The step names that are taken. The journey adds its own. */
  readonly names: Set<string>;
  /** Templates for the query of every request. */
  readonly query: readonly string[];
};

/** An object that a step created, as expressions for later steps. `id` is the value for a foreign key, and `gone` holds after a deletion. */
type Created = { readonly ids: readonly string[]; readonly id: string; readonly gone: string };

/** What a creation sends and returns. `idSource` is the part of its result for a foreign key. */
type Creation = {
  readonly parent: Created | undefined;
  readonly marker: Field;
  readonly fields: ReadonlyMap<Field, string>;
  readonly result: StepResult;
  readonly idSource: string;
};

const objectsMax = 6;
const partsMax = 2;

/** The steps that test one resource. There are none if its parent cannot be created. */
export class Journey {
  readonly name: string;
  readonly resource: Resource;
  readonly steps: Step[] = [];
  readonly objects: KnownObject[] = [];
  readonly endpoints: Set<Endpoint> = new Set();
  /** A sentence for each guess that the user should check. */
  readonly notes: Set<string> = new Set();
  /** The objects that the resource needs. An entry is undefined during its creation, which ends a cycle of foreign keys. */
  readonly needed: Map<Resource, Created | undefined> = new Map();
  readonly #options: JourneyOptions;

  /** With `actions`, the journey is for `explore`, and has no checks. */
  constructor(resource: Resource, options: JourneyOptions, actions?: readonly Endpoint[]) {
    this.name = actions ? identifier("explore", resource.noun) : resource.noun;
    this.resource = resource;
    this.#options = options;
    if (actions) this.#act(actions);
    else this.#checkWrites();
  }

  #act(actions: readonly Endpoint[]): void {
    const { resource, notes } = this;
    const { noun, read } = resource;
    const { resources, query } = this.#options;
    const own = this.#create(resource, `one ${noun}`);
    if (own === undefined) return;
    this.needed.set(resource, own);
    // A checkout needs an item. Among many kinds of part, the description does not say which.
    const parts = resources.filter((one) => parentShapeOf(one) === read.shape);
    if (parts.length <= partsMax) for (const part of parts) this.#need(part);
    for (const action of actions) {
      // Only a unique value shows which trial has caused an outside effect.
      const free = action.sent.filter(
        ({ isRequired, schema }) => isRequired && !(schema["example"] ?? schema["examples"]),
      );
      const { args, fields } = this.#fill(
        action,
        action.body?.example ? [] : textFields(free).slice(0, 1),
      );
      const request = actionRequest(
        action,
        { noun, id: own.id },
        { ids: own.ids, fields, query, notes },
      );
      this.endpoints.add(action);
      this.#addWrite({ name: this.#name(actionName(action, noun)), args, ...request });
    }
    for (const [at, step] of this.steps.entries()) this.steps[at] = { ...step, eventually: false };
  }

  #checkWrites(): void {
    const { resource } = this;
    const { noun, updates, remove } = resource;
    const kept = this.#create(resource, `new ${noun}`);
    if (kept === undefined || (updates.length === 0 && remove === undefined)) return;
    this.#read(kept);
    for (const [at, update] of updates.filter((one) => this.#markerOf(one)).entries()) {
      // On the same object, a later update would hide the loss of an earlier one.
      const own: Created = at === 0 ? kept : (this.#create(resource, `other ${noun}`) ?? kept);
      if (own !== kept) this.#read(own);
      this.#update(update, own);
    }
    const extra = remove && this.#create(resource, `extra ${noun}`, { isExtra: true });
    if (remove === undefined || extra === undefined) return;
    this.#addWrite({
      name: this.#name(`delete ${noun}`),
      ...this.#request(remove, extra.ids),
      eventually: this.#eventually(resource, extra.ids, extra.gone),
    });
  }

  #addWrite(step: Step): void {
    this.steps.push(withRequestKey(step));
  }

  #need(resource: Resource | undefined): Created | undefined {
    if (resource === undefined) return undefined;
    if (resource !== this.resource && !this.needed.has(resource) && this.needed.size < objectsMax) {
      this.needed.set(resource, undefined);
      this.needed.set(resource, this.#create(resource, `${resource.noun} for ${this.name}`));
    }
    return this.needed.get(resource);
  }

  #create(resource: Resource, words: string, { isExtra = false } = {}): Created | undefined {
    const { create, read, ids } = resource;
    const shape = parentShapeOf(resource);
    const parent = this.#need(this.#options.resources.find((one) => one.read.shape === shape));
    if (shape !== "" && parent === undefined) return undefined;
    const marker = markersOf(create, read)[0];
    const chosen = ids.flatMap((id) => (id.kind === "chosen" ? id.field : []));
    const keys = create.sent.filter(
      (one) => holdsId(one, resource) && textFields([one]).length > 0,
    );
    const { args, fields } = this.#fill(create, [...chosen, ...keys, ...(marker ? [marker] : [])]);
    // A body that repeats the id of the path must agree with it.
    for (const key of create.shape === read.shape ? chosen : []) {
      for (const field of fields.keys()) {
        if (holdsId(field, resource)) fields.set(field, fields.get(key) ?? "null");
      }
    }
    const sources = ids.map((id) => {
      if (id.kind === "parent") return parent?.ids[id.index] ?? "null";
      return id.kind === "chosen" ? (fields.get(id.field) ?? "null") : id.expression;
    });
    const result = new StepResult();
    const own = ids.flatMap(({ kind, name }, at) =>
      kind === "parent" ? [] : result.add(sources[at] ?? "null", name),
    );
    // A foreign key holds the id, even if the path has a name.
    const idField = this.#isReferenced(resource) ? findField(create.returned, ["id"]) : undefined;
    const idSource = result.add(idField ? member("body", idField.path) : (own.at(-1) ?? "null"));
    // SQLite gives the number of a deleted row to the next row, so only the unique value identifies the object.
    const isNumbered = ids.some(
      (id) => id.kind === "returned" && id.field?.schema.type !== "string",
    );
    if (isExtra && isNumbered && marker === undefined) return undefined;
    const mark =
      isExtra && isNumbered && marker && result.add(fields.get(marker) ?? "null", marker.name);
    // With a chosen id, the lookup also works for a call that got no response.
    const lookup = sources.map((one, at) =>
      ids[at]?.kind === "returned" ? result.read("result", one) : one,
    );
    if (marker === undefined && chosen.length === 0) {
      this.notes.add(
        `${labelOf(create)} has no text field that its read returns, so only the object's existence is checked.`,
      );
    }
    const name = this.#name(words);
    const expect = marker ? `${shown(read, marker)} === ${fields.get(marker)}` : "status === 200";
    const find = marker && this.#find(resource, { parent, marker, fields, result, idSource });
    this.#addWrite({
      name,
      args,
      ...this.#request(create, create.shape === read.shape ? sources : (parent?.ids ?? []), fields),
      value: embed(result.expression),
      eventually: { ...this.#eventually(resource, lookup, expect), ...(find && { find }) },
    });
    const path = sources.map((one) => (own.includes(one) ? result.read(name, one) : one));
    this.objects.push({
      resource,
      ids: path,
      parentIds: parent?.ids ?? [],
      isNeeded: resource !== this.resource,
    });
    return {
      ids: path,
      id: result.read(name, idSource),
      gone: mark
        ? `${shown(read, marker)} !== ${result.read(name, mark)}`
        : "status === 404 || status === 410",
    };
  }

  /** If the server chooses an id, only the collection shows the object of a call that got no response. */
  #find(
    resource: Resource,
    { parent, marker, fields, result, idSource }: Creation,
  ): object | undefined {
    const list = listOf(resource);
    const returned = resource.ids.filter((id) => id.kind === "returned");
    if (list === undefined || returned.length === 0) return undefined;
    const listed = new Map([
      [idSource, inItem(list, ["id"])],
      ...[...fields].map(([{ name }, source]) => [source, inItem(list, [name])] as const),
      ...returned.map((id) => [id.expression, idInItem(list, id)] as const),
    ]);
    const [value, ofItem] = [inItem(list, [marker.name]), result.rebuiltFrom(listed)];
    if (value === undefined || ofItem === undefined) return undefined;
    this.endpoints.add(list.endpoint);
    return {
      ...readingOf(list, { ids: parent?.ids ?? [], query: this.#options.query, notes: this.notes }),
      where: embed(`${value} === ${fields.get(marker)}`),
      ...(ofItem !== "item.id" && { result: embed(ofItem) }),
    };
  }

  #isReferenced(resource: Resource): boolean {
    return [this.resource, ...this.needed.keys()]
      .flatMap(({ create, updates }) => [create, ...updates].flatMap(({ sent }) => sent))
      .some(
        (field) =>
          field.isRequired && this.needed.has(resource) && findReferenced(field, [resource]),
      );
  }

  /** Fills any cache, which the update must then invalidate. */
  #read({ ids }: Created): void {
    const { noun, read } = this.resource;
    this.steps.push({
      name: this.#name(`read ${noun}`),
      readOnly: true,
      ...this.#request(read, ids),
    });
  }

  #markerOf(update: Endpoint): Field | undefined {
    const { resource } = this;
    const markers = markersOf(update, resource.read).filter((one) => !holdsId(one, resource));
    // A slug may follow the name or title, so a change to those could move the object.
    const isMovable = resource.ids.some(({ name }) => /slug/i.test(name));
    return markers.find(({ name }) => !isMovable || !/name|title/i.test(name));
  }

  #update(update: Endpoint, { ids }: Created): void {
    const { resource } = this;
    const marker = this.#markerOf(update) as Field;
    const isPatch = update.method !== "PUT";
    const same = update.sent.flatMap((field) => {
      const id = ids[idIndexOf(field, resource)];
      return id !== undefined && (field.isRequired || !isPatch) ? [[field, id] as const] : [];
    });
    const { args, fields } = this.#fill(update, [marker], new Map(same));
    const expect = `${shown(resource.read, marker)} === ${fields.get(marker)}`;
    this.#addWrite({
      name: this.#name(`${isPatch ? "update" : "replace"} ${resource.noun}`),
      args,
      ...this.#request(update, ids, fields),
      eventually: this.#eventually(resource, ids, expect, isPatch ? marker : undefined),
    });
  }

  /** Chooses the fields that are no constants: unique values and foreign keys. */
  #fill(endpoint: Endpoint, unique: readonly Field[], fields = new Map<Field, string>()) {
    const args: Record<string, string> = {};
    for (const field of [...unique, ...endpoint.sent.filter((one) => one.isRequired)]) {
      if (fields.has(field)) continue;
      const isUnique = unique.includes(field) || oftenUnique.test(plainName(field.name));
      const argument = identifier(field.name).replace(/^result$/, "text");
      const expression = isUnique
        ? uniqueExpression(field, `value.${argument}`)
        : this.#need(findReferenced(field, [...this.needed.keys(), ...this.#options.resources]))
            ?.id;
      if (expression !== undefined) {
        fields.set(field, expression);
        if (isUnique) args[argument] = "unique";
      } else if (referredNoun(field.name)) {
        this.notes.add(
          `Set \`${field.name}\` in ${labelOf(endpoint)}: no operation was found that creates this object.`,
        );
      }
    }
    return { args: Object.keys(args).length > 0 ? args : undefined, fields };
  }

  /** Writes every inferred `eventually`. */
  #eventually({ read }: Resource, ids: readonly string[], expect: string, part?: Field): object {
    return {
      ...this.#request(read, ids),
      ...(part && { part: literal(part.name) }),
      expect: embed(expect),
      inferred: true,
    };
  }

  #request(endpoint: Endpoint, ids: readonly string[], all?: ReadonlyMap<Field, string>): Request {
    this.endpoints.add(endpoint);
    const fields = new Map([...(all ?? [])].filter(([{ path }]) => path.length > 0));
    return buildRequest(endpoint, { ids, fields, query: this.#options.query, notes: this.notes });
  }

  /** A name of several words is neither a keyword nor a variable of the templates. */
  #name(words: string): string {
    return freeName(identifier(words), this.#options.names);
  }
}

/** What a step passes to later steps: one plain value, or an object of several. Add all values before you read one. */
class StepResult {
  readonly #labels = new Map<string, string>();

  add(source: string, name = "id"): string {
    const label = freeName(identifier(name), new Set(this.#labels.values()));
    if (!this.#labels.has(source)) this.#labels.set(source, label);
    return source;
  }

  get expression(): string {
    return this.#joined([...this.#labels.keys()]);
  }

  /** The same result with a replacement for each source. Undefined if one is missing. */
  rebuiltFrom(replacements: ReadonlyMap<string, string | undefined>): string | undefined {
    const sources = [...this.#labels.keys()].map((source) => replacements.get(source));
    return sources.every((one) => one !== undefined) ? this.#joined(sources) : undefined;
  }

  #joined(sources: readonly string[]): string {
    const entries = [...this.#labels.values()].map((label, at) => [label, sources[at]]);
    return entries.length === 1 ? sources.join() : objectOf(entries);
  }

  read(variable: string, source: string): string {
    return this.#labels.size === 1 ? variable : `${variable}.${this.#labels.get(source)}`;
  }
}

/** The text fields of a write that a read returns, best first. */
function markersOf(write: Endpoint, { returned }: Endpoint): Field[] {
  const isShown = ({ name, schema }: Field) =>
    schema["writeOnly"] !== true &&
    (returned.length === 0 || findField(returned, [name])?.schema.type === "string");
  return textFields(write.sent.filter(isShown));
}

/** The expression for a written field in the response of a read. */
function shown(read: Endpoint, marker: Field): string {
  return member("body", (findField(read.returned, [marker.name]) ?? marker).path);
}

/** The position in the object's path of the parameter that a field holds, or -1. */
function idIndexOf(field: Field, { ids, noun }: Resource): number {
  const bare = (name: string) => plainName(name).replace(plainName(noun), "") || "name";
  return ids.findIndex(
    (id) => id.kind !== "parent" && bare(id.field?.name ?? id.name) === bare(field.name),
  );
}

function holdsId(field: Field, resource: Resource): boolean {
  return idIndexOf(field, resource) >= 0;
}
