import { type Env, resolveEnv } from "../../runtime/base/index.ts";
import {
  Controllers,
  type ControllersAnswer,
  type ControllersOptions,
  type ControllersQuery,
  type ControllerView,
} from "../controllers/index.ts";
import { CronJobs, type CronJobsAnswer, withStuckRuns } from "../cronjobs/index.ts";
import {
  explainByKueue,
  explainByRuns,
  explainByServer,
  type Finding,
  type FindingCore,
  mayFollowFromControlPlane,
  RootCauses,
  serverFinding,
  withoutTerminationMessage,
} from "../findings/index.ts";
import {
  type CachedCounts,
  type CheckOptions,
  evaluateLeases,
  Jobs,
  type JobsAnswer,
  type JobsEvaluation,
  type JobsQuery,
} from "../jobs/index.ts";
import type { LogWish } from "../logs/index.ts";
import { isInNamespaces, type Query, type Source } from "../sources/index.ts";

/** The questions that a source can be asked. Commands, routes, metrics and the page all use these answers. */
export interface Answers {
  jobs(query: JobsQuery): JobsAnswer;
  cronJobs(query: Query): CronJobsAnswer;
  controllers(query: ControllersQuery): ControllersAnswer;
}

export interface AnswersWithLogs extends Answers {
  /** The logs of programs that `controllers` would use. */
  wantedLogs(query: ControllersQuery): readonly LogWish[];
}

export type Feature = keyof Answers;

export interface FeatureOptions extends CheckOptions, Pick<ControllersOptions, "delayHistoryMs"> {
  /** Shows what failed containers wrote at their end, which may contain secrets. Defaults to true. */
  readonly terminationMessages?: boolean;
}

export type Inspecting = Pick<ControllersOptions, "inspection" | "logs">;

/**
 * Joins the features of one source: what one of them has found can be the root cause of what another has. A feature starts when it is first
 * used, and misses earlier changes.
 */
export class Features implements AnswersWithLogs {
  readonly #source: Source;
  readonly #evaluation: () => JobsEvaluation;
  readonly #options: FeatureOptions & Inspecting & { readonly env: Env };
  #jobs: Jobs | undefined;
  #cronJobs: CronJobs | undefined;
  #controllers: Controllers | undefined;

  constructor(
    source: Source,
    evaluation: () => JobsEvaluation,
    options: FeatureOptions & Inspecting,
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
    return (this.#cronJobs ??= new CronJobs(this.#source, this.#options));
  }

  useControllers(): Controllers {
    return (this.#controllers ??= new Controllers(this.#source, this.#options));
  }

  /** `cached` as in `Jobs.answer`. */
  jobs(query: JobsQuery, cached?: CachedCounts): JobsAnswer {
    return this.useJobs().answer(query, this.findings({ ...query, all: true }), cached);
  }

  cronJobs(query: Query): CronJobsAnswer {
    const answer = this.useCronJobs().answer(query);
    return { ...answer, cronJobs: withStuckRuns(answer.cronJobs, this.useJobs().findings({ areAged: false })) };
  }

  controllers(query: ControllersQuery): ControllersAnswer {
    return this.useControllers().answer(query, this.#findingsOfControllers());
  }

  /** Without the controllers of Jobs and CronJobs, whose findings follow from those of objects. */
  profiledControllers(query: ControllersQuery): readonly ControllerView[] {
    return this.useControllers().views(query, this.#findingsOfControllers());
  }

  wantedLogs(query: ControllersQuery): readonly LogWish[] {
    return this.useControllers().wantedLogs(query, this.#findingsOfControllers());
  }

  /**
   * The findings of objects with all their causes. Metrics have only the causes among objects, because the rules of an earlier release
   * would otherwise raise no alert at all.
   */
  findings(query: JobsQuery & { readonly areAged?: boolean }): readonly Finding[] {
    const server = this.#server();
    const own = this.useJobs().findings({ ...query, all: true });
    const seen = server ? own.map((finding) => explainByServer(finding, server)) : own;
    const linked = seen.some(mayFollowFromControlPlane) ? this.#explainByControlPlane(seen, query) : seen;
    const explained = explainByRuns(linked.map(explainByKueue)).filter(
      ({ state }) => query.all === true || state !== "pending",
    );
    return this.#options.terminationMessages === false ? explained.map(withoutTerminationMessage) : explained;
  }

  #explainByControlPlane(findings: readonly Finding[], { namespaces = [] }: Query): readonly Finding[] {
    const ofObjects = this.#findingsOfControllers();
    const views = this.useControllers().views({ namespaces, limit: 0 }, ofObjects);
    const causes = new RootCauses([...ofObjects, ...views.flatMap(({ finding }) => finding ?? [])]);
    return findings.map((finding) => (mayFollowFromControlPlane(finding) ? causes.link(finding) : finding));
  }

  /** Includes the leases of namespaces that the checks do not evaluate, and leaves out what the lag of the API server explains. */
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
