import { NODE_NAME } from "../../harness/node/index.ts";
import { container, WORKS } from "../node-namespace.ts";
import { ALLOCATES, FATAL, type Fault, mounting, NO_RETRY, SMALL, withConfigMap } from "./fault.ts";

/** Jobs whose pod ends with an error. */
export const failing: readonly Fault[] = [
  {
    name: "missing-command",
    main: { command: ["python", "migrate.py"] },
    spec: NO_RETRY,
    answer: /^job-failed: Container main could not start: its image has no python Next: .*check its command/,
  },
  {
    name: "exec-format",
    before: withConfigMap("bin", {
      binaryData: { app: Buffer.from("\u007FELF".padEnd(120, "\0")).toString("base64") },
    }),
    main: { ...mounting({}).main, command: ["/v/app"] },
    pod: { volumes: [{ name: "v", configMap: { name: "bin", defaultMode: 0o755 } }] },
    spec: NO_RETRY,
    answer: /^job-failed: Container main exited with code (1|255) .* Next: .* logs work-\S+ -c main/,
  },
  {
    name: "readonly-root",
    script: "echo x > /tmp/out",
    main: { securityContext: { readOnlyRootFilesystem: true } },
    spec: NO_RETRY,
    answer: /^job-failed: Container main exited with code 1 .* Next: .* logs work-\S+ -c main/,
  },
  {
    name: "oom-main",
    script: `sleep 3; exec ${ALLOCATES}`,
    main: SMALL,
    spec: NO_RETRY,
    answer: /^job-failed: Container main ran out of memory .* Next: .*memory limit/,
  },
  {
    name: "oom-init",
    pod: { initContainers: [container("load", `sleep 3; exec ${ALLOCATES}`, SMALL)] },
    spec: NO_RETRY,
    answer: /^job-failed: Container load ran out of memory .* Next: .*memory limit/,
  },
  {
    name: "oom-child",
    script: `sleep 3; ${ALLOCATES} || { sleep 2; exit 1; }`,
    main: SMALL,
    spec: NO_RETRY,
    answer: /^job-failed: Container main ran out of memory .* Next: .*memory limit/,
  },
  {
    name: "onfailure-limit",
    script: FATAL,
    pod: { restartPolicy: "OnFailure" },
    spec: { backoffLimit: 1 },
    answer: /^job-failed: .*the Job controller deleted its pod.* Next: Run the Job again with restartPolicy Never/,
  },
  {
    name: "sysctl",
    pod: { securityContext: { sysctls: [{ name: "net.core.somaxconn", value: "1024" }] } },
    spec: NO_RETRY,
    answer: /^job-failed: .*forbidden sysctl: "net.core.somaxconn"/,
  },
  {
    name: "node-rejects",
    main: { resources: { requests: { cpu: "1000" } } },
    pod: { nodeName: NODE_NAME },
    spec: NO_RETRY,
    answer: /^job-failed: The pod failed with OutOfcpu.* Next: .*Leave nodeName to the scheduler/,
  },
  {
    name: "failure-policy",
    script: "exit 42",
    spec: { podFailurePolicy: { rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [42] } }] } },
    answer: /^job-failed: Container main exited with code 42 .* Next: .* logs work-\S+ -c main/,
  },
  {
    name: "sidecar-main-failed",
    script: FATAL,
    others: [container("proxy", WORKS)],
    answer: /^sidecar-not-exiting: Container main exited with code 1 .*proxy still runs Next: .* logs work-\S+ -c main/,
  },
  {
    name: "pod-deadline",
    script: WORKS,
    pod: { activeDeadlineSeconds: 10 },
    spec: NO_RETRY,
    answer: /^job-failed: The pod exceeded its own activeDeadlineSeconds/,
  },
  {
    name: "ttl-zero",
    script: FATAL,
    spec: { ...NO_RETRY, ttlSecondsAfterFinished: 0 },
    needsSidecar: true,
    answer: /^job-failed: Container main exited with code 1 (?!.* logs )/,
  },
];
