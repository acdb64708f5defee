/** A part of the question that hasn't been read, or isn't current. */
export interface CoverageGap {
  /** A resource type, such as `jobs.batch`. Undefined means every part. */
  readonly part?: string | undefined;
  /** Undefined means every namespace. */
  readonly namespace?: string | undefined;
  /** Waiting won't close the gap: a permission is missing, or a limit is exceeded. */
  readonly isRefused?: boolean;
}

/** What a source can see at one moment. */
export class Coverage {
  /** The coverage until a source has said what it has read. */
  static readonly NONE: Coverage = new Coverage([{}]);

  readonly #gaps: ReadonlyMap<string | undefined, readonly CoverageGap[]>;

  constructor(gaps: readonly CoverageGap[]) {
    this.#gaps = Map.groupBy(gaps, ({ part }) => part);
  }

  /** The part `*` stands for all that we're allowed to read. */
  isRead(part: string, namespace: string): boolean {
    if (part === "*") return this.#gaps.values().every((gaps) => gaps.every(({ isRefused }) => isRefused));
    return this.#gapsIn(undefined, namespace).length + this.#gapsIn(part, namespace).length === 0;
  }

  isRefused(part: string, namespace: string): boolean {
    return [undefined, part].some((one) => this.#gapsIn(one, namespace).some(({ isRefused }) => isRefused));
  }

  /** A subject without a namespace is affected by a gap in any. */
  #gapsIn(part: string | undefined, namespace: string): readonly CoverageGap[] {
    const gaps = this.#gaps.get(part) ?? [];
    return namespace === "" ? gaps : gaps.filter((gap) => (gap.namespace ?? namespace) === namespace);
  }
}
