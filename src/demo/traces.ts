// Keeps the spans of the demo's controller, and draws them in the terminal.
import {
  type Attributes,
  type Clock,
  formatDuration,
  type Span,
  type SpanOptions,
  type Tracer,
} from "../library/base/index.ts";

interface RecordedSpan {
  readonly name: string;
  readonly startMs: number;
  readonly children: RecordedSpan[];
  attributes: Attributes;
  endMs?: number;
}

/** Only the first scene draws traces, and the demo may run for days. */
const MAX_TRACES = 100;
const NAME_WIDTH = 40;

/** Records the first traces, and passes all spans on to another tracer, which may export them. */
export class TraceRecorder implements Tracer {
  readonly enabled: boolean = true;
  readonly #next: Tracer;
  readonly #clock: Clock;
  readonly #roots: RecordedSpan[] = [];
  readonly #spans: WeakMap<Span, { readonly recorded: RecordedSpan; readonly exported: Span }> = new WeakMap();

  constructor(next: Tracer, clock: Clock) {
    this.#next = next;
    this.#clock = clock;
  }

  startSpan(name: string, options: SpanOptions = {}): Span {
    const parent = options.parent && this.#spans.get(options.parent);
    const exported = this.#next.startSpan(name, { ...options, ...(parent && { parent: parent.exported }) });
    const startMs = options.startTime ?? this.#clock.now();
    const recorded: RecordedSpan = { name, startMs, children: [], attributes: options.attributes ?? {} };
    if (parent) parent.recorded.children.push(recorded);
    else if (this.#roots.length < MAX_TRACES) this.#roots.push(recorded);
    const span: Span = {
      context: exported.context,
      link: (link) => exported.link(link),
      fail: (error) => exported.fail(error),
      set: (attributes) => {
        recorded.attributes = { ...recorded.attributes, ...attributes };
        exported.set(attributes);
      },
      end: (endTime) => {
        recorded.endMs ??= endTime ?? this.#clock.now();
        exported.end(endTime);
      },
    };
    this.#spans.set(span, { recorded, exported });
    return span;
  }

  /** Draws an object's first reconcile and its first skipped one. Returns undefined until all of their spans have ended. */
  draw(key: string): readonly string[] | undefined {
    const reconciles = this.#roots.filter(({ attributes }) => attributes["stalewatch.key"] === key);
    const skipped = reconciles.find(({ attributes }) => attributes["stalewatch.outcome"] === "skipped");
    const [first] = reconciles;
    if (!first || !skipped || ![first, skipped].every(hasEnded)) return undefined;
    return [first, skipped].flatMap(treeOf);
  }
}

function hasEnded({ endMs, children }: RecordedSpan): boolean {
  return endMs !== undefined && children.every(hasEnded);
}

function treeOf(root: RecordedSpan): readonly string[] {
  const children = root.children.toSorted((a, b) => a.startMs - b.startMs);
  const branches = children.map((child, at) => lineOf(at === children.length - 1 ? "└─ " : "├─ ", child));
  return [lineOf("", root), ...branches];
}

function lineOf(branch: string, { name, startMs, endMs = startMs, attributes }: RecordedSpan): string {
  const duration = formatDuration(endMs - startMs);
  const result =
    attributes["stalewatch.outcome"] ?? attributes["http.response.status_code"] ?? attributes["stalewatch.wait.reason"];
  return `${`${branch}${name}`.padEnd(NAME_WIDTH)} ${duration.padStart(6)}  ${String(result ?? "")}`.trimEnd();
}
