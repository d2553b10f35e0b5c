// Derives the type of a valid value from its schema, so that a key is declared only once. A schema must keep its literal type
// for this: build it with the functions of `schema.ts`, or write `as const`.

/** What passes the schema. Rules that no type can express, such as `pattern`, are ignored. */
export type ValueOf<S> = S extends { readonly const: infer Value }
  ? Value
  : S extends { readonly enum: readonly (infer Value)[] }
    ? Value
    : S extends { readonly anyOf: readonly (infer Form)[] }
      ? ValueOf<Form>
      : S extends { readonly type: infer Type }
        ? OfType<Type extends readonly (infer One)[] ? One : Type, S>
        : OfBranches<S>;

/** Without `then`, the condition itself describes the first form, as in `{ if: { const: false }, else: probe }`. */
type OfBranches<S> = S extends { readonly if: infer If; readonly else: infer Else }
  ? ValueOf<S extends { readonly then: infer Then } ? Then : If> | ValueOf<Else>
  : unknown;

type OfType<Type, S> = Type extends "array"
  ? readonly ValueOf<S extends { readonly items: infer Item } ? Item : unknown>[]
  : Type extends "object"
    ? OfMapping<S>
    : Scalars[Type & keyof Scalars];

type Scalars = { string: string; integer: number; number: number; boolean: boolean; null: null };

type OfMapping<S> = S extends { readonly properties: infer Keys }
  ? ValuesOf<Keys, S extends { readonly required: readonly (infer Name)[] } ? Name : never>
  : {
      readonly [name: string]: ValueOf<
        S extends { readonly additionalProperties: infer Value } ? Value : unknown
      >;
    };

/** A mapping with these keys. Only those in `Required` are always present. */
export type ValuesOf<Keys, Required = never> = {
  readonly [Name in keyof Keys as Exclude<Name, Required>]?: ValueOf<Keys[Name]>;
} & { readonly [Name in keyof Keys as Extract<Name, Required>]: ValueOf<Keys[Name]> };

/** A mapping with these keys, after the defaults are filled in. */
export type WithDefaults<Keys, Required = never> = ValuesOf<
  Keys,
  | Required
  | { [Name in keyof Keys]: Keys[Name] extends { default: unknown } ? Name : never }[keyof Keys]
>;
