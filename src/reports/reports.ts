// Joins the three features (Jobs, CronJobs and controllers) over one source, which may be a cluster, a dump or a
// recording.
//
// Their findings are linked here. If kube-controller-manager stops, every new Job is stuck without pods, and each of
// those findings gets the stopped controller as its root cause. If the API server's watch cache is behind, that
// explains the findings instead, and the controller isn't blamed.
import { type Env, resolveEnv } from "../library/base/index.ts";
import {
  Controllers,
  type ControllersReport,
  type ControllersOptions,
  type ControllersQuery,
  type JudgedControllers,
  type ProgramMetrics,
} from "../controllers/index.ts";
import { CronJobs, type CronJobsReport } from "../jobs/cronjobs/index.ts";
import {
  explainByKueue,
  explainByRuns,
  explainByServer,
  type Finding,
  type FindingCore,
  mayFollowFromControlPlane,
  RootCauses,
  serverFinding,
  type OutputChoice,
  withAllowedOutput,
} from "../cluster/findings/index.ts";
import {
  type CachedCounts,
  type CheckOptions,
  evaluateLeases,
  Jobs,
  type JobsReport,
  type JobsEvaluation,
  type JobsQuery,
  withOpenAlerts,
  type WorkloadAlert,
} from "../jobs/index.ts";
import type { WantedLog } from "../cluster/logs/index.ts";
import { isInNamespaces, type ObjectFilter, type ObjectSource } from "../cluster/sources/index.ts";

/** The three reports about a source. Commands, routes, metrics and the page all use these. */
export interface Reports {
  jobs(query: JobsQuery): JobsReport;
  cronJobs(query: ObjectFilter): CronJobsReport;
  controllers(query: ControllersQuery): ControllersReport;
}

export interface ReportsWithLogs extends Reports {
  /** Returns the container logs that could explain the findings of `controllers`. The caller reads them. */
  wantedLogs(query: ControllersQuery): readonly WantedLog[];
}

export type Feature = keyof Reports;

export interface FeatureOptions extends CheckOptions, OutputChoice, Pick<ControllersOptions, "delayHistoryMs"> {}

/** What to read, besides API objects, to explain why a controller does not work. */
export interface InspectOptions {
  /** The time limit for all logs together. Undefined reads none. */
  readonly logTimeoutMs: number | undefined;
  /** Reads the metrics of the controllers' processes. Resolves with the reason if that fails. */
  readonly readMetrics: (() => Promise<ProgramMetrics | string>) | undefined;
  /** Returns the names of the controllers whose log is read even without a finding. */
  readonly named: ((report: ControllersReport) => readonly string[]) | undefined;
}

export type InspectionParts = Pick<ControllersOptions, "inspection" | "logs" | "table">;

/**
 * Builds the reports for one source. Each feature starts on first use and misses any earlier changes, so a long-running
 * caller should call `useCronJobs` and the like at startup.
 */
export class Features implements ReportsWithLogs {
  readonly #source: ObjectSource;
  readonly #evaluation: () => JobsEvaluation;
  readonly #options: FeatureOptions & InspectionParts & { readonly env: Env };
  #jobs: Jobs | undefined;
  #cronJobs: CronJobs | undefined;
  #controllers: Controllers | undefined;

  constructor(
    source: ObjectSource,
    evaluation: () => JobsEvaluation,
    options: FeatureOptions & InspectionParts,
    env: Env = resolveEnv(),
  ) {
    this.#source = source;
    this.#evaluation = evaluation;
    this.#options = { ...options, env };
  }

  useJobs(): Jobs {
    return (this.#jobs ??= new Jobs(this.#source, this.#evaluation()));
  }

  useCronJobs(): CronJobs {
    const findings = (): readonly Finding[] => this.useJobs().findings({ areAged: false });
    return (this.#cronJobs ??= new CronJobs(this.#source, { ...this.#options, findings }));
  }

  useControllers(): Controllers {
    return (this.#controllers ??= new Controllers(this.#source, this.#options));
  }

  /** Only a sidecar has `alerts`, and `cached` counts that need no visit to each Job. */
  jobs(query: JobsQuery, cached?: CachedCounts, alerts?: readonly WorkloadAlert[]): JobsReport {
    return this.useJobs().report(query, this.findings({ ...query, all: true }, alerts), cached);
  }

  cronJobs(query: ObjectFilter): CronJobsReport {
    return this.useCronJobs().report(query);
  }

  controllers(query: ControllersQuery): ControllersReport {
    return this.useControllers().report(query, this.#findingsOfControllers());
  }

  /** Like `controllers`, without the coverage and the JSON of objects. */
  judgeControllers(query: ControllersQuery): JudgedControllers {
    return this.useControllers().judge(query, this.#findingsOfControllers());
  }

  /** Returns the controllers that are checked by a profile, and their failing objects. Those of Jobs and CronJobs are checked by the findings of their objects. */
  profiledControllers(query: ControllersQuery): Pick<ControllersReport, "controllers" | "failingObjects"> {
    return this.useControllers().viewsWithObjects(query, this.#findingsOfControllers());
  }

  wantedLogs(query: ControllersQuery): readonly WantedLog[] {
    return this.useControllers().wantedLogs(query, this.#findingsOfControllers());
  }

  /**
   * Returns the findings about objects, each linked to its root cause, which may be the API server or a controller.
   * Metrics don't use these links and carry only causes among objects.
   */
  findings(
    query: JobsQuery & { readonly areAged?: boolean },
    alerts: readonly WorkloadAlert[] = [],
  ): readonly Finding[] {
    const server = this.#server();
    const own = withOpenAlerts(this.useJobs().findings({ ...query, all: true }), alerts, this.#source.now());
    const seen = server ? own.map((finding) => explainByServer(finding, server)) : own;
    const linked = seen.some(mayFollowFromControlPlane) ? this.#explainByControlPlane(seen, query) : seen;
    const explained = explainByRuns(linked.map(explainByKueue)).filter(
      ({ state }) => query.all === true || state !== "pending",
    );
    return explained.map((finding) => withAllowedOutput(finding, this.#options));
  }

  #explainByControlPlane(findings: readonly Finding[], { namespaces = [] }: ObjectFilter): readonly Finding[] {
    const objectFindings = this.#findingsOfControllers();
    const views = this.useControllers().views({ namespaces, limit: 0 }, objectFindings);
    const causes = new RootCauses([...objectFindings, ...views.flatMap(({ finding }) => finding ?? [])]);
    return findings.map((finding) => (mayFollowFromControlPlane(finding) ? causes.link(finding) : finding));
  }

  /**
   * Returns the findings that blame a controller, including those about Leases outside the evaluated namespaces. Leaves
   * out any that the API server's own lag explains.
   */
  #findingsOfControllers(): readonly Finding[] {
    const server = this.#server();
    return [...this.useJobs().findingsOfControllers(), ...this.#findingsOfOtherLeases()].filter(
      (finding) => explainByServer(finding, server) === finding,
    );
  }

  #findingsOfOtherLeases(): readonly Finding[] {
    const { namespaces } = this.#source;
    if (namespaces.length === 0) return [];
    const { items, knownUntil = this.#source.now() } = this.#source.leases();
    const others = items.filter(({ metadata }) => !isInNamespaces(namespaces, metadata.namespace));
    return others.length > 0 ? evaluateLeases(others, this.#options, knownUntil) : [];
  }

  #server(): FindingCore | undefined {
    return serverFinding(this.#source.serverLag().atMostMs, this.#source.now());
  }
}
