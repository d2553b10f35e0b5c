// The truth about a generated application: what its writes mean, and which states they may leave.

export type Doc = {
  readonly title: string;
  readonly text: string;
  readonly isStarred: boolean;
  readonly stars: number;
  readonly comments: readonly string[];
  readonly commentCount: number;
  readonly payments: number;
  readonly isBroken?: boolean;
};

export const writes = ["rename", "edit", "star", "unstar", "comment", "pay", "remove"] as const;
export type Write = { readonly f: (typeof writes)[number]; readonly value: string };

/** `seen` is what the write based its decision on. In a correct application, that is the current state. */
export function apply(doc: Doc | null, { f, value }: Write, seen: Doc | null = doc): Doc | null {
  if (doc === null || seen === null || f === "remove") return null;
  const changes = {
    rename: { title: value },
    edit: { text: value },
    star: { isStarred: true, stars: doc.stars + Number(!seen.isStarred) },
    unstar: { isStarred: false, stars: doc.stars - Number(seen.isStarred) },
    comment: { comments: [...doc.comments, value].sort(), commentCount: seen.commentCount + 1 },
    pay: { payments: doc.payments + Number(seen.payments === 0) },
  };
  return { ...doc, ...changes[f] };
}

/** No write gets a server error on its own, so each one is the result of a race. */
export function hasServerError(
  calls: readonly { readonly status?: number | undefined }[],
): boolean {
  return calls.some(({ status }) => status === 500);
}

/** Tries every order of every subset that has all acknowledged calls and no rejected one. */
export function isLegal(
  start: Doc | null,
  calls: readonly (Write & { readonly outcome: string })[],
  end: Doc | null,
): boolean {
  if (
    calls.every(({ outcome }) => outcome !== "ok") &&
    JSON.stringify(start) === JSON.stringify(end)
  )
    return true;
  return calls.some(
    (call, at) =>
      call.outcome !== "rejected" && isLegal(apply(start, call), calls.toSpliced(at, 1), end),
  );
}
