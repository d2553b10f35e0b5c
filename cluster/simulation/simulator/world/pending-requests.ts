/** A request that a node has not responded to yet. */
export type PendingRequest = {
  /** The request's neighbours, which the list maintains. A request is in at most one list. */
  earlier: PendingRequest | null;
  later: PendingRequest | null;
  isPending: boolean;
  onDeath(): void;
};

/** The requests that await a response, oldest first. A linked list makes adding and removing them cheap. */
export class PendingRequests {
  #first: PendingRequest | null = null;
  #last: PendingRequest | null = null;

  /** Does nothing if the request is already in the list. */
  add(request: PendingRequest): void {
    if (request.isPending) return;
    request.isPending = true;
    request.earlier = this.#last;
    if (this.#last === null) this.#first = request;
    else this.#last.later = request;
    this.#last = request;
  }

  /** Returns false if the request was not in the list. */
  delete(request: PendingRequest): boolean {
    if (!request.isPending) return false;
    const { earlier, later } = request;
    if (earlier === null) this.#first = later;
    else earlier.later = later;
    if (later === null) this.#last = earlier;
    else later.earlier = earlier;
    request.isPending = false;
    request.earlier = null;
    request.later = null;
    return true;
  }

  /** Notifies each request that the node has died, and empties the list. */
  end(): void {
    for (let request = this.#first; request !== null; request = this.#first) {
      this.delete(request);
      request.onDeath();
    }
  }
}
