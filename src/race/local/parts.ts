/** Disposes of what was started, the last first. Node 22 lacks `AsyncDisposableStack`. */
export class Parts implements AsyncDisposable {
  #parts: (Disposable | AsyncDisposable)[] = [];

  use<T extends Disposable | AsyncDisposable>(part: T): T {
    this.#parts.push(part);
    return part;
  }

  /** Hands all parts to the caller, once nothing can fail anymore. */
  move(): AsyncDisposable {
    const moved = new Parts();
    moved.#parts = this.#parts.splice(0);
    return moved;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using first = this.#parts.shift();
    if (first) await this[Symbol.asyncDispose]();
  }
}
