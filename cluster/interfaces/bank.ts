/** The accounts of the model `bank`, in which each key is one bank. There are few, so that transfers conflict. */
export const accounts: readonly string[] = ["a", "b", "c", "d", "e"];

/** The value of a `transfer`. */
export type Transfer = { readonly from: string; readonly to: string; readonly amount: number };
