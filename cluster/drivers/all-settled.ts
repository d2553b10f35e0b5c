/**
 * Waits until all have settled, and then throws the first error. Otherwise the cleanup would miss resources that are still
 * being created.
 */
export async function allSettled<Result>(works: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(works);
  return Promise.all(works);
}
