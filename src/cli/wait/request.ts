import type { Env } from "../../library/base/index.ts";
import type { Cluster } from "../../library/kube/index.ts";
import type { FeatureOptions } from "../../reports/index.ts";
import type { Terminal } from "../terminal.ts";
import type { JobSelection } from "./awaited-jobs.ts";

export interface WaitRequest extends JobSelection, Pick<FeatureOptions, "thresholds" | "terminationMessages"> {
  readonly namespace: string;
  /** Defaults to no limit. */
  readonly timeoutMs?: number;
  /** For the first lists, and for the logs. */
  readonly requestTimeoutMs: number;
  readonly failFast: boolean;
  readonly logs: boolean;
}

export interface WaitContext {
  readonly cluster: Pick<Cluster, "server" | "transport">;
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
  readonly env: Env;
}
