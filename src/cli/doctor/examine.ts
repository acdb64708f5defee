// The checks of `stalewatch doctor`, in the order in which they're printed.
//
// Each yields a result, with a remedy if it failed. A missing permission is just one failed result, so the user sees
// all the rules to add in one run. An unreachable API server ends the cluster checks, but the targets are still tried.
import { type Clock, messageOf, pluralize } from "../../library/base/index.ts";
import {
  apiVersionOf,
  deniedVerbs,
  describeNotServed,
  type DiscoveredResource,
  Discovery,
  discoveryErrorOf,
  findServed,
  isUnauthorized,
  isWatchable,
  KubeClient,
  type Resource,
  ruleToAdd,
  type ServedTypes,
  type UnreadVersion,
} from "../../library/kube/index.ts";
import { reviewTypes } from "../../library/server/index.ts";
import {
  type EnvironmentVariables,
  findIgnoredConfigFile,
  type InvalidSetting,
  otlpSettings,
} from "../../library/telemetry/index.ts";
import { type AggregatedApi, apiServices, endsInitialEvents, listAggregatedApis, NEVER_ENDS } from "../../lag/index.ts";
import { type MonitorOptions } from "../../sidecar/index.ts";
import {
  type ClusterWithClock,
  findProfiledTypes,
  StatusSchemas,
  lookupTypes,
  mayHideProfiledTypes,
  optionalTypes,
  pluralOf,
  requiredTypes,
  readTime,
  withClock,
} from "../../cluster/sources/index.ts";
import {
  currentTargets,
  parseTargetMetrics,
  scrapeTarget,
  splitRemedy,
  type Target,
  WHO_EXPORTS_VERSIONS,
} from "../../lag/targets/index.ts";
import { examineCoverage } from "./coverage.ts";
import { type DoctorResult, skipped } from "./diagnosis.ts";
import { examineVersion } from "./kubernetes-version.ts";
import { limitOfLag } from "./lag.ts";
import { examineRoleAccess } from "./role-access.ts";
import { examineMonitoring } from "./monitoring/monitoring.ts";
import { logPermissions, lookupPermissions, type NeededPermission, permissionsFor } from "./permissions.ts";

export interface DoctorOptions extends Pick<
  MonitorOptions,
  | "cluster"
  | "namespaces"
  | "watchResources"
  | "ownerRules"
  | "profiles"
  | "targets"
  | "keepLogs"
  | "alertLogLine"
  | "controllerLogs"
  | "controllerLogsNamespaces"
> {
  /** Whether the sidecar verifies the tokens of its clients, for its metrics or its API. Defaults to false. */
  readonly reviewsTokens?: boolean;
  readonly variables: EnvironmentVariables;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/**
 * Checks everything that `stalewatch run` needs with the same options, and yields each result. Skips what depends on a failed check. Closes
 * the targets. Problems are results, never exceptions.
 */
export async function* examine(options: DoctorOptions): AsyncGenerator<DoctorResult> {
  yield* examineOpenTelemetry(options.variables);
  try {
    yield* examineCluster(options);
  } catch (error) {
    const problem = splitRemedy(error, `check that ${options.cluster.server} is the right address`);
    yield { check: isUnauthorized(error) ? "credentials" : "cluster", ok: false, ...problem };
  }
  for (const configured of options.targets ?? []) {
    const targets = await currentTargets(configured, options.clock, options.signal);
    for (const target of targets) yield await examineTarget(target, options);
  }
}

/** Checks the OTLP settings. Mentions metrics export only if it's configured, because most users only need /metrics. */
function* examineOpenTelemetry(variables: EnvironmentVariables): Generator<DoctorResult> {
  const signals = [
    { signal: "traces", check: "tracing" },
    { signal: "metrics", check: "metrics" },
  ] as const;
  for (const { signal, check } of signals) {
    const invalid: InvalidSetting[] = [];
    const settings = otlpSettings(signal, variables, (setting) => invalid.push(setting));
    for (const { problem, remedy } of invalid) yield { check, ok: false, message: problem, remedy };
    if (settings) yield { check, ok: true, message: `enabled, to ${settings.endpoint}` };
    else if (signal === "traces" && invalid.length === 0) {
      yield { check, ok: true, message: "disabled: the OTEL_* variables do not turn it on" };
    }
  }
  const ignored = findIgnoredConfigFile(variables);
  if (ignored) yield { check: "tracing", ok: true, note: true, message: `${ignored.problem}: ${ignored.remedy}` };
}

async function* examineCluster(options: DoctorOptions): AsyncGenerator<DoctorResult> {
  const { cluster, clock, signal } = options;
  const client = new KubeClient({ transport: cluster.transport });
  const { gitVersion } = await client.serverVersion(signal);
  yield { check: "cluster", ok: true, message: `${cluster.server} is reachable` };
  yield { check: "version", ...examineVersion(gitVersion) };
  const timed = withClock(cluster, clock);
  yield await examineClock(timed, options);

  const discovered = await new Discovery({ transport: cluster.transport, env: { clock } }).read(signal);
  if (discovered.failure !== undefined) throw discovered.failure as Error;
  for (const version of discovered.unread) yield examineUnread(version, options);
  yield* examineTypes(client, discovered, options);
  const limit = await limitOfLag(client, options.namespaces?.[0], signal);
  if (limit !== undefined) yield { check: "lag", ok: true, message: limit };
  yield* examineMonitoring(client, discovered, { ...options, clock: timed.clock });
  yield* examineAggregatedApis(client, discovered.types, options);
}

/** Checks that each needed type is served, and may be read. */
async function* examineTypes(
  client: KubeClient,
  discovered: ServedTypes,
  options: DoctorOptions,
): AsyncGenerator<DoctorResult> {
  const { signal, namespaces = [], watchResources = [], ownerRules } = options;
  const served = discovered.types;
  const isUnread = ({ group }: Pick<Resource, "group">): boolean => discoveryErrorOf(discovered, group) !== undefined;
  const access = (needed: NeededPermission): Promise<DoctorResult> => examineAccess(client, needed, signal);
  for (const type of requiredTypes) {
    if (findServed(served, type) || isUnread(type))
      for (const needed of permissionsFor(type, namespaces)) yield await access(needed);
    else {
      const remedy = `enable ${apiVersionOf(type)} with kube-apiserver's --runtime-config flag, or use another cluster`;
      yield { check: "resource", ok: false, message: describeNotServed(type, served).message, remedy };
    }
  }
  const installed = optionalTypes(ownerRules).flatMap((type) => findServed(served, type) ?? []);
  for (const needed of installed.flatMap((type) => permissionsFor(type, namespaces))) yield await access(needed);
  yield* examineProfiles(client, discovered, options);
  const lookups = [
    ...lookupTypes.flatMap((type) => lookupPermissions(type, namespaces, "to explain stuck Jobs")),
    ...lookupPermissions(apiServices, namespaces, "to explain caches that never sync"),
    ...logPermissions(options),
  ];
  for (const needed of lookups) yield await access(needed);
  const reviews = reviewTypes.flatMap((type) => permissionsFor(type, [], "to verify scrape tokens", ["create"]));
  if (options.reviewsTokens) for (const needed of reviews) yield await access(needed);
  for (const type of watchResources) {
    const found = findServed(served, type);
    if (found) for (const needed of permissionsFor(found, namespaces)) yield await access(needed);
    else if (!isUnread(type)) {
      const { message, remedy } = describeNotServed(type, served);
      yield { check: "resource", ok: false, message, remedy };
    }
  }
}

/** Reports an API version whose discovery has failed. That is a problem only if Stalewatch may need one of its types. */
function examineUnread(
  version: UnreadVersion,
  { profiles = [], watchResources = [], ownerRules }: DoctorOptions,
): DoctorResult {
  const check = "api";
  const { message, remedy } = splitRemedy(version.error, `check the APIService of ${version.apiVersion}`);
  const others = [...requiredTypes, ...optionalTypes(ownerRules), ...watchResources];
  if (mayHideProfiledTypes(version, { profiles, others })) return { check, ok: false, message, remedy };
  return { check, ok: true, message: `skipped: ${message}, but no check needs it` };
}

/**
 * Checks access to the types that have a profile. A built-in profile is skipped if its type isn't installed, but for a
 * user's profile that's a problem.
 */
async function* examineProfiles(
  client: KubeClient,
  served: ServedTypes,
  { profiles = [], namespaces = [], signal, clock }: DoctorOptions,
): AsyncGenerator<DoctorResult> {
  const check = "profiles";
  const withStatus = await new StatusSchemas({ client, env: { clock } }).typesWithStatus(served, signal);
  const found = findProfiledTypes(served, { profiles, namespaces, others: [], withStatus });
  const types = found.types.map(({ type }) => type);
  yield {
    check,
    ok: true,
    message: `installed types with a profile: ${types.map(pluralOf).toSorted().join(", ") || "none"}`,
  };
  for (const { message, remedy } of found.problems) yield { check, ok: false, message, remedy };
  const examined = new Set(requiredTypes.map(pluralOf));
  const needed = types
    .filter((type) => !examined.has(pluralOf(type)))
    .flatMap((type) => permissionsFor(type, namespaces, "to check their controller"));
  // Check them concurrently, because there may be a hundred.
  yield* await Promise.all(needed.map((one) => examineAccess(client, one, signal)));
  yield { check: "coverage", ok: true, ...(await examineCoverage(client, found.candidates, { namespaces, signal })) };
  const links = await examineRoleAccess(client, namespaces, signal);
  if (links) yield { check: "coverage", ok: true, ...links };
}

async function examineClock(
  timed: Pick<ClusterWithClock, "transport" | "clock">,
  { clock, signal }: DoctorOptions,
): Promise<DoctorResult> {
  const check = "clock";
  if (!(await readTime(timed, signal))) return skipped(check, "skipped: the API server does not report its time");
  const aheadSeconds = Math.round((timed.clock.now() - clock.now()) / 1_000);
  if (aheadSeconds === 0) return { check, ok: true, message: "agrees with the API server's" };
  const skew = `${Math.abs(aheadSeconds)}s ${aheadSeconds > 0 ? "behind" : "ahead of"} the API server`;
  return { check, ok: true, message: `${skew}, so Stalewatch uses the API server's time` };
}

async function examineAccess(client: KubeClient, needed: NeededPermission, signal: AbortSignal): Promise<DoctorResult> {
  const { permission, namespaced, purpose } = needed;
  const { verbs, namespace } = permission;
  const denied = await deniedVerbs(client, permission, signal);
  const everywhere = namespaced ? "all namespaces" : "the cluster";
  const scope = namespace === undefined ? everywhere : `namespace ${namespace}`;
  const objects = `${pluralOf(permission)} in ${scope}${purpose ? ` ${purpose}` : ""}`;
  const check = "access";
  if (denied.length === 0) return { check, ok: true, message: `can ${verbs.join(" and ")} ${objects}` };
  return { check, ok: false, message: `cannot ${denied.join(" or ")} ${objects}`, remedy: ruleToAdd(permission) };
}

/**
 * Finds aggregated APIs with which informers never sync. That takes cluster-wide access, so it skips what it can't
 * read.
 */
async function* examineAggregatedApis(
  client: KubeClient,
  served: readonly DiscoveredResource[],
  { namespaces = [], clock, signal }: DoctorOptions,
): AsyncGenerator<DoctorResult> {
  if (namespaces.length > 0) return;
  try {
    const apis = await listAggregatedApis(client, signal);
    const examined = apis.flatMap((api) => {
      const types = served.filter((type) => apiVersionOf(type) === apiVersionOf(api) && isWatchable(type));
      return types.length === 0 ? [] : [examineApi(client, api, types, { clock, signal })];
    });
    yield* await Promise.all(examined); // at the same time, because each failure takes 10 s
  } catch (error) {
    yield skipped("api", `skipped aggregated APIs: ${messageOf(error)}`);
  }
}

async function examineApi(
  client: KubeClient,
  { title }: AggregatedApi,
  types: readonly DiscoveredResource[],
  options: Pick<DoctorOptions, "clock" | "signal">,
): Promise<DoctorResult> {
  const check = "api";
  const results = await Promise.allSettled(types.map((type) => endsInitialEvents(client, type, options)));
  const endless = types.filter((_, index) => {
    const result = results[index];
    return result?.status === "fulfilled" && !result.value;
  });
  if (endless.length > 0) {
    const names = endless.map(({ resource }) => resource).join(", ");
    return {
      check,
      ok: false,
      message: `informers never sync ${names}: ${title} ${NEVER_ENDS}`,
      remedy: FIX_WATCH_LIST,
    };
  }
  const failed = results.find((result) => result.status === "rejected");
  if (failed) return skipped(check, `skipped ${title}: ${messageOf(failed.reason)}`);
  return { check, ok: true, message: `informers can sync the resource types of ${title}` };
}

const FIX_WATCH_LIST =
  "update the server behind the Service, or set KUBE_FEATURE_WatchListClient=false in the controllers that cache them";

async function examineTarget(target: Target, { clock, signal }: DoctorOptions): Promise<DoctorResult> {
  const { name, address, source } = target;
  const check = "target";
  try {
    const scrape = await scrapeTarget(target, clock, signal);
    const { caches, isLeader, notes } = parseTargetMetrics(scrape);
    if (scrape.timeProblem !== undefined) {
      return { check, ok: false, message: `the lag of ${name} is unknown`, remedy: scrape.timeProblem };
    }
    if (caches.length === 0 && isLeader === false) {
      return {
        check,
        ok: true,
        message: `skipped ${name}: it is a standby, and may not start its caches until it becomes the leader`,
      };
    }
    if (caches.length === 0) {
      return {
        check,
        ok: false,
        message: `${name} does not export its cache versions`,
        remedy: WHO_EXPORTS_VERSIONS,
      };
    }
    const standby = isLeader === false ? ["it is a standby, so its caches are not evaluated"] : [];
    const found = [`${name} exports the versions of ${pluralize(caches.length, "cache")}`, ...standby, ...notes];
    return { check, ok: true, message: found.join("; ") };
  } catch (error) {
    const { message, remedy } = splitRemedy(error, `check ${address}`);
    return { check, ok: false, message: `${name}: ${message}`, remedy };
  } finally {
    await source.close();
  }
}
