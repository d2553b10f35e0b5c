/** A program's linear memory. Addresses arrive from WebAssembly as signed numbers, so every method converts them. */
export class Memory {
  readonly #source: () => WebAssembly.Memory;
  #bytes = Buffer.alloc(0);
  #view = new DataView(new ArrayBuffer(0));

  constructor(source: () => WebAssembly.Memory) {
    this.#source = source;
  }

  /** Returns a view, which is valid until the program continues. */
  bytes(at: number, length: number): Buffer {
    this.#current();
    return this.#bytes.subarray(at >>> 0, (at >>> 0) + length);
  }

  get8(at: number): number {
    return this.#current().getUint8(at >>> 0);
  }

  get32(at: number): number {
    return this.#current().getUint32(at >>> 0, true);
  }

  get64(at: number): bigint {
    return this.#current().getBigUint64(at >>> 0, true);
  }

  set32(at: number, value: number): void {
    this.#current().setUint32(at >>> 0, value, true);
  }

  set64(at: number, value: number | bigint): void {
    this.#current().setBigUint64(at >>> 0, BigInt(value), true);
  }

  /** Writes a structure whose fields are each padded to eight bytes. */
  setFields(at: number, fields: readonly (number | bigint)[]): void {
    for (const [index, value] of fields.entries()) this.set64(at + 8 * index, value);
  }

  #current(): DataView {
    // When the memory grows, the old buffer becomes empty.
    if (this.#bytes.length === 0) {
      const { buffer } = this.#source();
      this.#bytes = Buffer.from(buffer);
      this.#view = new DataView(buffer);
    }
    return this.#view;
  }
}
