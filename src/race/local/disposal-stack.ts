/** Collects resources, and disposes of them in reverse order. Replaces `AsyncDisposableStack`, which Node 22 lacks. */
export class DisposalStack implements AsyncDisposable {
  #parts: (Disposable | AsyncDisposable)[] = [];

  use<T extends Disposable | AsyncDisposable>(part: T): T {
    this.#parts.push(part);
    return part;
  }

  /** Moves all resources to a new stack, so that they outlive this one. Called once nothing can fail anymore. */
  move(): AsyncDisposable {
    const moved = new DisposalStack();
    moved.#parts = this.#parts.splice(0);
    return moved;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using first = this.#parts.shift();
    if (first) await this[Symbol.asyncDispose]();
  }
}
