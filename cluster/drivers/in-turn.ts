/** Runs tasks one at a time, in the order of the calls. A failed task does not block later ones. */
export function createTurns(): <Result>(work: () => Promise<Result>) => Promise<Result> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = last.then(work);
    last = result.catch(() => {}); // the caller receives the error
    return result;
  };
}
