import { container, WORKS } from "../node-namespace.ts";
import { ALLOCATES, evict, type Fault, mounting, NO_RETRY, SMALL } from "./fault.ts";

const DISRUPTED = [{ type: "DisruptionTarget", status: "True" }];

/** Jobs that look odd, and need nothing. */
export const healthy: readonly Fault[] = [
  {
    name: "ok-restart",
    script: `echo x >> /v/n; [ $(wc -l < /v/n) -ge 2 ] || exit 1; ${WORKS}`,
    main: mounting({}).main as object,
    pod: { ...mounting({ emptyDir: {} }).pod, restartPolicy: "OnFailure" },
    healthyWith: /"ready":true,"restartCount":1/,
  },
  {
    name: "ok-sidecar-killed",
    pod: {
      terminationGracePeriodSeconds: 3,
      initContainers: [container("proxy", "sleep 7200", { restartPolicy: "Always" })],
    },
    healthyWith: /"phase":"Succeeded".*"exitCode":137/,
  },
  {
    name: "ok-not-ready",
    script: WORKS,
    main: { readinessProbe: { httpGet: { path: "/healthz", port: 8080 }, periodSeconds: 30 } },
    healthyWith: /"phase":"Running".*"ready":false/,
  },
  {
    name: "ok-success-policy",
    script: `[ $JOB_COMPLETION_INDEX = 0 ] && exit 0; ${WORKS}`,
    spec: {
      completionMode: "Indexed",
      completions: 2,
      parallelism: 2,
      successPolicy: { rules: [{ succeededIndexes: "0" }] },
    },
    healthyWith: /^(?!.*"phase":"(Running|Pending|Failed)").*"phase":"Succeeded"/,
  },
  {
    name: "ok-evicted-once",
    script: WORKS,
    spec: { ...NO_RETRY, podFailurePolicy: { rules: [{ action: "Ignore", onPodConditions: DISRUPTED }] } },
    async after(namespace) {
      const pod = await namespace.podIn("Running");
      await evict(namespace, pod);
      await namespace.podIn("Running", { except: pod });
    },
    healthyWith: /"phase":"Running"/,
  },
  { name: "ok-suspended", spec: { suspend: true }, healthyWith: /^\[\]$/ },
  {
    name: "ok-two-workers",
    script: WORKS,
    others: [container("fetch-config", "true")],
    healthyWith: /"phase":"Running".*"terminated"/,
  },
  {
    name: "ok-unused-pull-secret",
    script: WORKS,
    main: { imagePullPolicy: "Always" },
    pod: { imagePullSecrets: [{ name: "old" }] },
    healthyWith: /"phase":"Running"/,
  },
  {
    name: "ok-oom-tolerated",
    script: `sleep 3; ${ALLOCATES}; sleep 3; exit 0`,
    main: SMALL,
    healthyWith: /"phase":"Succeeded".*OOMKilled/,
  },
];
