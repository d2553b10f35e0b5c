/** A version as the store returns it: a number, an ETag, or a revision of the whole store. */
export type Token = unknown;

/**
 * Numbers the versions of each key from 1, whatever tokens the store uses.
 *
 * Values are unique, so the number that a put creates is known before it is sent: the expected version plus one. A read is
 * numbered by the value that it saw. 0 means that the key is absent.
 */
export class VersionNumbers {
  readonly #numbers = new Map<string, number>();
  readonly #tokens = new Map<string, Token>();

  /** A put of `value` is about to be sent, which takes effect only on version `expected`. */
  willPut(key: string, value: string, expected: number): void {
    this.#numbers.set(`${key}\n${value}`, expected + 1);
  }

  /** The version number of a read. A value that was never written gets 1, and the checker reports the anomaly. */
  read(key: string, value: string | null, token: Token): number {
    const number = value === null ? 0 : (this.#numbers.get(`${key}\n${value}`) ?? 1);
    this.#tokens.set(`${key}\n${number}`, token);
    return number;
  }

  /** The store's token for this version; undefined until a read has returned it. */
  tokenOf(key: string, number: number): Token | undefined {
    const token = this.#tokens.get(`${key}\n${number}`);
    return token === undefined && number === 0 ? 0 : token;
  }
}
