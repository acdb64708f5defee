import { ARCHITECTURE, BUSYBOX, crane, REGISTRIES } from "../../harness/node/index.ts";
import { container, WORKS } from "../node-namespace.ts";
import { type Fault, mounting, withConfigMap } from "./fault.ts";

/** Jobs whose main container never starts. */
export const notStarting: readonly Fault[] = [
  {
    name: "missing-tag",
    main: { image: `${BUSYBOX}:v9` },
    report: /^image-pull: .*busybox:v9 /,
    ids: { detail: "NotFound" },
    shows: /busybox:v9/,
  },
  {
    name: "registry-refused",
    main: { image: `${REGISTRIES.refusing}/app:v1` },
    report: /^image-pull: .*dial tcp 127.0.0.1:5999.* Next: .*\bDNS\b/,
    shows: /connection refused/,
  },
  {
    name: "registry-401",
    main: { image: `${REGISTRIES.unauthorized}/app:v1` },
    report: /^image-pull: /,
    ids: { detail: "Unauthorized" },
    shows: /^$/,
  },
  {
    name: "pull-secret-typo",
    main: { image: `${REGISTRIES.unauthorized}/app:v2` },
    pod: { imagePullSecrets: [{ name: "regcerd" }] },
    report: /^image-pull: .* Next: .*\bregcerd\b/,
    ids: { detail: "Unauthorized" },
    shows: /No resources found/,
  },
  {
    name: "registry-429",
    main: { image: `${REGISTRIES.limited}/app:v1` },
    report: /^image-pull: .*rate limit.* Next: .*imagePullSecrets/,
    shows: /^$/,
  },
  {
    name: "invalid-name",
    main: { image: `${REGISTRIES.working}/MyApp:v1` },
    report: /^image-pull: .*must be lowercase/,
    ids: { reason: "InvalidImageName" },
    shows: /MyApp/,
  },
  {
    name: "pull-never",
    main: { image: `${REGISTRIES.working}/local:v1`, imagePullPolicy: "Never" },
    report: /^image-pull: .* Next: .*imagePullPolicy/,
    ids: { reason: "ErrImageNeverPull" },
    shows: /pull policy of Never/,
  },
  {
    name: "wrong-platform",
    main: { image: `${REGISTRIES.working}/foreign:v1` },
    async before({ node: { registry } }) {
      const platform = ARCHITECTURE === "arm64" ? "linux/amd64" : "linux/arm64";
      await crane("mutate", `${registry}/busybox`, `--set-platform=${platform}`, `--tag=${registry}/foreign:single`);
      await crane("index", "append", `--manifest=${registry}/foreign:single`, `--tag=${registry}/foreign:v1`);
    },
    report: /^image-pull: /,
    ids: { detail: "WrongPlatform" },
    shows: /amd64|arm64/,
  },
  {
    name: "secret-env",
    main: { envFrom: [{ secretRef: { name: "db" } }] },
    report: /^container-config: .*secret "db" not found.* Next: .*Secret db\b/,
    shows: /No resources found/,
  },
  {
    name: "configmap-key-env",
    before: withConfigMap("settings", { data: { URL: "x" } }),
    main: { env: [{ name: "URL", valueFrom: { configMapKeyRef: { name: "settings", key: "url" } } }] },
    report: /^container-config: .*couldn't find key url .* Next: .*\burl\b.*ConfigMap settings/,
    shows: /^URL\n$/,
  },
  {
    name: "subpath-expr",
    ...mounting({ emptyDir: {} }, { subPathExpr: "$(RUN_ID)" }),
    report: /^container-config: .*missing value for RUN_ID/,
    shows: /missing value for RUN_ID/,
  },
  {
    name: "non-root",
    main: { securityContext: { runAsNonRoot: true } },
    report: /^container-config: .*runAsNonRoot .* Next: .*runAsUser/,
    shows: /"runAsNonRoot":true/,
  },
  {
    name: "seccomp",
    main: { securityContext: { seccompProfile: { type: "Localhost", localhostProfile: "profiles/audit.json" } } },
    report: /^container-config: .*cannot load seccomp profile .* Next: .*securityContext/,
    shows: /audit.json/,
  },
  {
    name: "claim-unbound",
    ...mounting({ persistentVolumeClaim: { claimName: "data" } }),
    before: ({ node, core }) =>
      node.raw.post(`${core}/persistentvolumeclaims`, {
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], storageClassName: "fast", resources: { requests: { storage: "1Gi" } } },
      }),
    report: /^volume-mount: .* Next: .*StorageClass/,
    ids: { reason: "VolumeClaimNotBound" },
    shows: /"fast" not found/,
  },
  {
    name: "hostport",
    script: WORKS,
    main: { ports: [{ containerPort: 9099, hostPort: 9099 }] },
    spec: { parallelism: 2, completions: 2 },
    report: /^unschedulable: .*free ports.* Next: .*hostPort/,
    shows: /"hostPort":9099/,
  },
  {
    name: "init-waits",
    pod: { initContainers: [container("wait-for-db", `echo waiting for db; ${WORKS}`)] },
    report: /^init-container: .*wait-for-db.* Next: .* logs \S+ -c wait-for-db/,
    shows: /waiting for db/,
  },
];
