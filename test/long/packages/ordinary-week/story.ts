// What happens in an ordinary week of controllers. Times are minutes since the start of a day.
import { seededRandom } from "../../../../src/library/base/index.ts";

export const DAY = 1_440;

export interface Program {
  /** Also the name of its Deployment, its lease and its controller. */
  readonly name: string;
  readonly namespace: string;
  readonly jobs: readonly string[];
  readonly replicas?: number;
  /** The TypeScript program runs without an election, and the sidecar measures its cache. */
  readonly library?: "go" | "typescript";
}

/** The scrape job for annotated Services, whose targets have no `pod` label. */
export const BY_SERVICE = "kubernetes-service-endpoints";

const FLUX = ["source", "kustomize", "helm", "notification"].map((name): Program => {
  return { name: `${name}-controller`, namespace: "flux-system", jobs: ["flux-system/flux"] };
});

export const PROGRAMS: readonly Program[] = [
  ...FLUX,
  { name: "billing", namespace: "shop", jobs: ["billing-metrics"], replicas: 2 },
  { name: "orders", namespace: "shop", jobs: ["shop/orders", "kubernetes-pods"], library: "go" },
  { name: "backup", namespace: "data", jobs: ["backup"], library: "typescript" },
  { name: "ingress", namespace: "tools", jobs: ["kubernetes-pods"] },
  { name: "preview", namespace: "tools", jobs: ["kubernetes-pods"] },
  { name: "karpenter", namespace: "nodes", jobs: ["kubernetes-pods"] },
  { name: "dns", namespace: "network", jobs: [BY_SERVICE] },
  { name: "vpn", namespace: "network", jobs: [BY_SERVICE] },
];

export interface Period {
  readonly from: number;
  readonly until: number;
}

export interface Happening extends Period {
  readonly kind: FaultKind | "rollout" | "drain" | "scaled to zero" | "blip";
  /** Without one, it concerns the whole cluster. */
  readonly program?: string;
}

type FaultKind =
  | "dead"
  | "crash loop"
  | "slow crash loop"
  | "stuck workers"
  | "failing"
  | "overloaded"
  | "frozen watch"
  | "flapping watch"
  | "forbidden"
  | "outage"
  | "stale API server"
  | "sidecar cut off";

/** The faults that someone repairs by replacing the pods. The others end in the same process. */
export const REPLACES_PODS: ReadonlySet<Happening["kind"]> = new Set([
  "dead",
  "crash loop",
  "slow crash loop",
  "stuck workers",
]);

/** The lasting faults of each day, with their start after the day's first one, and their length. */
const PLOTS: readonly (readonly [kind: FaultKind, program: string | undefined, after: number, minutes: number])[][] = [
  [
    ["dead", "helm-controller", 0, 70],
    ["failing", "kustomize-controller", 30, 70],
    ["dead", "dns", 200, 50],
  ],
  [
    ["outage", undefined, 0, 30],
    ["frozen watch", "orders", 30, 50],
  ],
  [
    ["crash loop", "billing", 0, 60],
    ["forbidden", "backup", 20, 60],
  ],
  [
    ["stale API server", undefined, 0, 35],
    ["overloaded", "ingress", 120, 60],
    ["slow crash loop", "karpenter", 200, 240],
  ],
  [
    ["sidecar cut off", undefined, 0, 80],
    ["dead", "ingress", 15, 45],
  ],
  [
    ["dead", "notification-controller", 0, 110],
    ["outage", undefined, 30, 40],
  ],
  [
    ["stuck workers", "source-controller", 0, 60],
    ["flapping watch", "orders", 200, 58],
  ],
];

export interface Day {
  readonly faults: readonly Happening[];
  readonly routine: readonly Happening[];
  /** Whether a scrape of the target with this number fails. */
  readonly isLost: (target: number, minute: number) => boolean;
}

export interface Week {
  readonly days: readonly Day[];
  /** Prometheus scrapes and evaluates nothing in this part of each day. */
  readonly restart: Period;
}

/** More than a day has pods, so that no two targets lose the same scrapes. */
const TARGETS = 200;

function lasting(from: number, minutes: number): Period {
  return { from, until: from + minutes };
}

export function ordinaryWeek(seed: number): Week {
  const random = seededRandom(seed);
  const between = (low: number, high: number): number => low + Math.floor(random() * (high - low + 1));
  const days = PLOTS.map((plot): Day => {
    const start = between(420, 900);
    const faults = plot.map(([kind, program, after, minutes]): Happening => {
      return { kind, ...(program && { program }), ...lasting(start + after, minutes) };
    });
    const anyTime = (minutes: number): Period => lasting(between(30, DAY - 30), minutes);
    const drain = anyTime(between(1, 4));
    const routine: Happening[] = [
      { kind: "scaled to zero", program: "preview", ...lasting(between(60, 200), between(300, 1_000)) },
      ...Array.from({ length: 3 }, (): Happening => ({ kind: "blip", ...anyTime(between(1, 3)) })),
      ...PROGRAMS.filter(() => random() < 0.5).map(({ name }): Happening => ({
        kind: "rollout",
        program: name,
        ...anyTime(2),
      })),
      ...PROGRAMS.filter(() => random() < 0.3).map(({ name }): Happening => ({
        kind: "drain",
        program: name,
        ...drain,
      })),
    ];
    const lost = Array.from({ length: TARGETS * (DAY + 1) }, () => random() < 0.01);
    return { faults, routine, isLost: (target, minute) => lost[target * (DAY + 1) + minute] === true };
  });
  return { days, restart: lasting(between(420, 1_000), 3) };
}

export function isDuring({ from, until }: Period, minute: number): boolean {
  return from <= minute && minute < until;
}
