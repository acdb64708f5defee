// What the product concludes, without its wording. These types are the JSON output, as far as it is compared.

export interface Finding {
  readonly check: string;
  readonly reason: string;
  readonly object: { readonly kind: string; readonly name: string };
  readonly severity: string;
  readonly since: string;
  readonly silencedUntil?: string | null;
}

interface Named {
  readonly kind: string;
  readonly name: string;
}

interface ControllerRow {
  readonly name: string;
  readonly program: string;
  readonly status: string;
  readonly objects: { readonly total: number; readonly failing: number; readonly paused: number } | null;
  readonly waiting: number;
  readonly waitingObjects: readonly (Named & { readonly reason: string; readonly since: string | null })[];
  readonly loops: readonly Named[];
  readonly finding: { readonly check: string; readonly severity: string; readonly cause: string | null } | null;
}

export interface ControllersAnswer {
  readonly controllers: readonly ControllerRow[];
  readonly failingObjects?: readonly (Named & { readonly reason: string; readonly state: string })[];
}

export function findingResults(findings: readonly Finding[]): readonly string[] {
  return findings.flatMap(({ check, reason, object: { kind, name }, severity, since, silencedUntil }) => [
    `${check} ${reason} ${kind}/${name} ${severity} ${since}`,
    ...(silencedUntil ? [`${kind}/${name} silenced until ${silencedUntil}`] : []),
  ]);
}

/** These rows only summarize the findings of Jobs and CronJobs. */
const SUMMARIES: ReadonlySet<string> = new Set(["job", "cronjob"]);

/** Only of controllers with objects that wait or loop. */
export function controllerResults({ controllers, failingObjects = [] }: ControllersAnswer): readonly string[] {
  // Without evidence against its controller, a waiting object has the severity itself, and the controller only has a remark.
  const severityOfObjects = (waiting: ControllerRow["waitingObjects"]): string | undefined =>
    failingObjects.find((one) =>
      waiting.some(({ kind, name, reason }) => kind === one.kind && name === one.name && reason === one.reason),
    )?.state;
  return controllers
    .filter(({ name, waitingObjects, loops }) => !SUMMARIES.has(name) && waitingObjects.length + loops.length > 0)
    .flatMap(({ name, program, objects, waitingObjects, loops, finding }) =>
      [
        `runs in ${program}`,
        `has ${objects?.total} objects, ${objects?.failing} failing, ${objects?.paused} paused`,
        ...(finding ? [`is ${finding.check} ${finding.severity}`] : []),
        ...(finding?.severity === "info" && severityOfObjects(waitingObjects) === "warning"
          ? [`is ${finding.check} warning`]
          : []),
        ...(finding?.cause ? [`has the cause ${finding.cause}`] : []),
        ...waitingObjects.map((each) => `lets ${each.kind}/${each.name} wait: ${each.reason} ${each.since}`),
        ...loops.map((each) => `rewrites ${each.kind}/${each.name}`),
      ].map((result) => `${name} ${result}`),
    );
}
