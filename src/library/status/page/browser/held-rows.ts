/** Long enough to finish a click or to read a row, and short enough that the list is never far behind the counters. */
const MAX_HOLD_MS = 5_000;

/**
 * Keeps a list from shifting under the pointer.
 *
 * Suppose that a new problem arrives just as someone is about to click a row. That list keeps its rows until the
 * pointer leaves it, but for no more than `MAX_HOLD_MS`. The rest of the page never waits.
 */
export class HeldRows {
  #heldSince: number | undefined;
  /** How many rows the held list lacks. Undefined unless the last drawing held a list. */
  missing: number | undefined;

  /** Runs one drawing of the page, during which `holds` is asked about each element. */
  during(draw: () => void): void {
    this.missing = undefined;
    draw();
    this.#heldSince = this.missing === undefined ? undefined : (this.#heldSince ?? Date.now());
  }

  holds(shown: Element, next: Element): boolean {
    if (!shown.matches(".rows:hover")) return false;
    if (this.#heldSince !== undefined && Math.abs(Date.now() - this.#heldSince) >= MAX_HOLD_MS) return false;
    const [old, current] = [rowIds(shown), rowIds(next)];
    if (old.join(" ") === current.join(" ")) return false;
    this.missing = current.filter((id) => !old.includes(id)).length;
    return true;
  }
}

function rowIds(list: Element): readonly string[] {
  return Array.from(list.children, ({ id }) => id);
}
