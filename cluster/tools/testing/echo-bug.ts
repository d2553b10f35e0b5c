import type { Json } from "../../interfaces/node-env.ts";

type Rules = { readonly echo: (body: Json) => Json };

/** A planted bug of the echo program: it responds with `planted`, whatever the request body. */
export const E1 = {
  plant: (rules: Rules): Rules => ({ ...rules, echo: () => "planted" }),
};
