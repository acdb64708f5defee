import { pause } from "../../../real/harness/index.ts";
import type { Installation } from "./installation.ts";

export interface Fault {
  readonly name: string;
  /** Says nothing about the fault, so that a text must. */
  readonly namespace: string;
  readonly behindProxy?: true;
  readonly cause: (installation: Installation) => unknown;
  readonly alert: string;
  /** What its notification must say. */
  readonly text: RegExp;
  /** A symptom that outlasts its cause isn't inhibited, so it sends a warning next to the page. */
  readonly laterWarning?: string;
}

/** The API server needs a moment to notice a change of permissions. */
const RBAC_DELAY_MS = 3_000;

export const FAULTS: readonly Fault[] = [
  {
    name: "a crash loop",
    namespace: "prod-eu",
    cause: (installation) => installation.createWidget("crash"),
    alert: "StalewatchControllerDown",
    // A replica lives for seconds, so every scrape can miss it.
    text: /keeps crashing|is down/,
  },
  {
    name: "a crash loop in which each replica leads for 2 minutes",
    namespace: "prod-us",
    async cause(installation) {
      await installation.revoke();
      await pause(RBAC_DELAY_MS);
      await Promise.all(installation.replicas.map((replica) => replica.kill()));
    },
    alert: "StalewatchControllerDown",
    text: /logs .*--previous/,
  },
  {
    name: "a revoked right",
    namespace: "staging",
    async cause(installation) {
      await installation.revoke();
      await pause(RBAC_DELAY_MS);
      // An open watch outlasts its permission.
      installation.network.cut();
    },
    alert: "StalewatchWatchStalled",
    text: /configmaps.*forbidden/s,
    laterWarning: "StalewatchReconcileErrors",
  },
  {
    name: "a watch that is 45 s late",
    namespace: "canary",
    behindProxy: true,
    cause: ({ proxy }) => (proxy.delayMs = 45_000),
    alert: "StalewatchStaleSkips",
    text: /configmaps/,
  },
  {
    name: "a hung worker",
    namespace: "sandbox",
    cause: (installation) => installation.createWidget("hang"),
    alert: "StalewatchWorkerHung",
    text: /hung worker/,
  },
];
