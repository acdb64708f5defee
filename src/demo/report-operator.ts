// An operator that has no profile, and whose ServiceAccount lacks a permission.
import { type Log, messageOf, type Timer } from "../library/base/index.ts";
import {
  Controller,
  defineInterval,
  type ManagedController,
  type ObjectWithConditions,
  setConditions,
} from "../library/controller/index.ts";
import { type Cluster, defineResource, intercepted, type Resource, resources } from "../library/kube/index.ts";
import { Manager } from "../library/manager/index.ts";
import type { EmbeddedCluster } from "../testing/index.ts";
import { NAMESPACE } from "./jobs.ts";

export const REPORT_OPERATOR = "report-operator";

const HOME = "ops";
const ACCOUNT = "reports";
const USER = `system:serviceaccount:${HOME}:${ACCOUNT}`;
const TOKEN = "report-operator-token";

/** For the option `users` of the cluster. */
export const OPERATOR_USERS: Readonly<Record<string, string>> = { [TOKEN]: USER };

const reports: Resource<ObjectWithConditions> = defineResource<ObjectWithConditions>({
  group: "example.com",
  version: "v1",
  kind: "Report",
  resource: "reports",
});

const SALES = { namespace: NAMESPACE, name: "sales" };
const EDIT_EVERY_MS = 20_000;

const Retry = defineInterval({ name: "Retry", type: "backoff", duration: "1s" });

export interface ReportOperator extends AsyncDisposable {
  grantPermission(): void;
}

const RBAC = "rbac.authorization.k8s.io";

function roleType(kind: string): Resource {
  const resource = `${kind.toLowerCase()}s`;
  return defineResource({ group: RBAC, version: "v1", kind, resource, namespaced: !kind.startsWith("Cluster") });
}

/** Adds the type and the role of the operator. The cluster does not enforce roles, but Stalewatch advises no grant without them. */
export function installReports(cluster: EmbeddedCluster): void {
  cluster.register({ ...reports, subresources: ["status"] });
  for (const kind of ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"]) cluster.register(roleType(kind));
  const metadata = { name: REPORT_OPERATOR };
  const role = { metadata, rules: [{ apiGroups: [reports.group], resources: ["reports/status"], verbs: ["patch"] }] };
  const binding = {
    metadata,
    roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: REPORT_OPERATOR },
    subjects: [{ kind: "ServiceAccount", namespace: HOME, name: ACCOUNT }],
  };
  cluster.objects.create(roleType("ClusterRole"), role);
  cluster.objects.create(roleType("ClusterRoleBinding"), binding);
}

/** Starts the operator, and gives it one Report. The cluster needs `installReports` and `OPERATOR_USERS`. */
export function startReportOperator(cluster: EmbeddedCluster, log: Log): ReportOperator {
  const { objects } = cluster;
  objects.create(resources.deployments, {
    metadata: { namespace: HOME, name: REPORT_OPERATOR },
    spec: { replicas: 1, template: { spec: { serviceAccountName: ACCOUNT } } },
    status: { observedGeneration: 1, replicas: 1, readyReplicas: 1 },
  });
  objects.create(reports, { metadata: SALES });
  const grantPermission = cluster.forbid({ user: USER, verb: "create", resource: resources.configMaps.resource });
  const manager = startManager(cluster, log);
  return { grantPermission, [Symbol.asyncDispose]: () => manager[Symbol.asyncDispose]() };
}

/** Starts the repaired operator again and keeps editing its Report, so that there is a time until Ready to measure. */
export function keepReporting(cluster: EmbeddedCluster, log: Log): AsyncDisposable {
  const manager = startManager(cluster, log);
  let timer: Timer;
  const editLater = (edition: number): void => {
    timer = cluster.clock.setTimer(() => {
      // The user may have deleted it while looking around.
      if (cluster.objects.get(reports, SALES)) cluster.objects.patch(reports, SALES, { spec: { edition } });
      editLater(edition + 1);
    }, EDIT_EVERY_MS);
  };
  editLater(1);
  return {
    async [Symbol.asyncDispose]() {
      timer.cancel();
      await manager[Symbol.asyncDispose]();
    },
  };
}

function startManager(cluster: EmbeddedCluster, log: Log): Manager {
  const manager = new Manager({
    controllers: [reportController()],
    cluster: withToken(cluster.connect()),
    env: { clock: cluster.clock, log },
  });
  // A failure shows as a Report without a status.
  void manager.run({ signal: new AbortController().signal }).catch(() => {});
  return manager;
}

/** Writes a ConfigMap for each Report. Like most operators, it copies an error into a condition, and tries again. */
function reportController(): ManagedController {
  return new Controller(REPORT_OPERATOR, {
    for: reports,
    owns: [resources.configMaps],
    intervals: [Retry],
    async reconcile(context) {
      const { object: report, cached, write, requeue } = context;
      try {
        if (cached(resources.configMaps).ownedBy(report).length === 0) {
          await write.create(resources.configMaps, { metadata: { name: report.metadata.name } });
        }
      } catch (error) {
        await setConditions(context, { type: "Ready", status: "False", reason: "Failed", message: messageOf(error) });
        return requeue.after(Retry);
      }
      await setConditions(context, { type: "Ready", status: "True", reason: "Written" });
      return undefined;
    },
  });
}

function withToken(cluster: Cluster): Cluster {
  const authorization = `Bearer ${TOKEN}`;
  return intercepted(cluster, (request) =>
    cluster.transport.exchange({ ...request, headers: { ...request.headers, authorization } }),
  );
}
