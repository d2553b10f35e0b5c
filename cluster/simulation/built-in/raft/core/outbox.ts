import type { NodeName } from "../../../../interfaces/node-env.ts";
import type { Send } from "./inputs-and-effects.ts";
import type { Message } from "./messages.ts";

/** The messages of one step. The next step reuses both the list and its items. */
export class Outbox {
  /** Only the first `count` items belong to this step. */
  readonly items: Send[] = [];
  count = 0;

  clear(): void {
    this.count = 0;
  }

  add(to: NodeName, message: Message): void {
    const send = this.items[this.count];
    if (send === undefined) {
      this.items.push({ to, message, after: 0 });
    } else {
      send.to = to;
      send.message = message;
      send.after = 0;
    }
    this.count += 1;
  }
}
