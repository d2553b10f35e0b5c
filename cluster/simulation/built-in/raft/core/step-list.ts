/** The outputs of one step, in a list that the next step reuses. */
export class StepList<Item> {
  /** Only the first `count` items belong to this step. */
  readonly items: Item[] = [];
  count = 0;

  clear(): void {
    this.count = 0;
  }

  add(item: Item): void {
    this.items[this.count++] = item;
  }
}
