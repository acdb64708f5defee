// What `--install` creates, and what the program gets from its container. test/real/race.test.ts has the calls of webhooks.
import { X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { readInstallation, readTrialFiles } from "../../../../src/race/local/index.ts";
import { findUnshare } from "../../../../src/race/local/unshare.ts";
import { startInstalled } from "../../../../src/race/local/install/start.ts";
import { addressOf, localTarget, webhooksIn } from "../../../../src/race/local/install/webhooks.ts";
import { containerArguments } from "../../../../src/race/local/install/workload.ts";
import { Api, NODE_NAME, runTrial } from "../../../../src/race/trial/index.ts";
import { Mirror } from "../../../../src/race/trial/cluster/mirror.ts";
import { systemClock, VirtualClock } from "../../../../src/library/base/index.ts";
import { openEmbedded } from "../../../../src/testing/index.ts";
import { folderOf } from "../../../cluster/sources/files.ts";
import { TASK } from "../../controllers.ts";
import {
  convertedType,
  deployment,
  NAMESPACE,
  namespaced,
  service,
  toService,
  webhookConfiguration,
} from "../../installations.ts";

const HOST = `hooks.${NAMESPACE}.svc`;
const SETTINGS = { ...namespaced("ConfigMap", "settings"), data: { color: "brown", size: "2" } };
const LOGIN = { ...namespaced("Secret", "login"), data: { user: btoa("ann") } };
const hasMountNamespace = findUnshare(process.env) !== undefined;

function fileOf(objects: readonly object[]): string {
  const path = join(folderOf({}), "install.json");
  writeFileSync(path, JSON.stringify({ kind: "List", items: objects }));
  return path;
}

function read(objects: readonly object[], program = ["./bin/manager"], workload?: string) {
  return readInstallation({ installPaths: [fileOf(objects)], ...(workload && { workload }) }, program, () => {});
}

/** Runs a script of sh in place of the container. Without `unshare` in its PATH, there is no mount namespace. */
async function start(objects: readonly object[], script: string, inNamespace = false, name = "manager") {
  const stop = new AbortController();
  const cluster = await openEmbedded([], systemClock);
  onTestFinished(async () => {
    stop.abort();
    await cluster[Symbol.asyncDispose]();
  });
  const requests = [];
  const exchange = (request) => {
    requests.push(request);
    return cluster.transport.exchange(request);
  };
  const api = new Api({ exchange }, systemClock, stop.signal);
  const tools = folderOf({});
  for (const tool of ["cat", "ls"]) symlinkSync(`/bin/${tool}`, join(tools, tool));
  const variables = { PATH: inNamespace ? process.env["PATH"] : tools, COLOR: "mine" };
  const words = ["/bin/sh", "-c", script, name];
  const notes: string[] = [];
  const startProgram = startInstalled(await read(objects, words), words, variables, (note) => notes.push(note));
  const program = await startProgram(cluster, { api, mirror: new Mirror(api, undefined, stop.signal) });
  onTestFinished(() => program[Symbol.asyncDispose]());
  const output = async (): Promise<readonly string[]> => {
    await expect.poll(() => program.end, { timeout: 60_000 }).toBeDefined();
    return program.log();
  };
  return { api, cluster, program, notes, output, requests };
}

function mounting(mount: object, volume: object, container: object = {}): object {
  return deployment(
    { volumeMounts: [{ name: "one", ...mount }], ...container },
    { volumes: [{ name: "one", ...volume }] },
  );
}

const converted = (clientConfig?: object) => convertedType("Task", ["v1", "v2"], clientConfig);
const keyRef = (key: string) =>
  deployment({ env: [{ name: "A", valueFrom: { secretKeyRef: { name: "login", key } } }] });
const items = (path: string) => ({ configMap: { name: "settings", items: [{ key: "color", path }] } });
const field = (fieldPath: string) => ({ valueFrom: { fieldRef: { fieldPath } } });
const resource = (name: string, divisor?: string) => ({
  valueFrom: { resourceFieldRef: { resource: name, divisor } },
});
const other = (kind: string, name: string, spec: object = {}, container: object = {}) => ({
  ...deployment(container, spec, name),
  kind,
});
const bare = (object) => ({ ...object, metadata: { name: object.metadata.name } });
const job = (name: string, container: object) => ({
  ...namespaced("Job", name, "batch/v1"),
  spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "main", ...container }] } } },
});
const keystores = (create: boolean) => ({
  ...namespaced("Certificate", "a"),
  spec: { keystores: { jks: { create } } },
});

describe("the workload", () => {
  const two = [deployment(), deployment({ name: "main", image: "example.com/tasks-webhook:1" }, {}, "hooks")];

  it.each([
    ["./bin/manager", undefined, "tasks/manager"],
    ["./bin/webhook", undefined, "hooks/main"],
    ["./bin/manager", "hooks", "hooks/main"],
    ["./bin/other", "tasks/manager", "tasks/manager"],
  ])("of %s with --workload %s is %s", async (program, wanted, title) => {
    expect((await read(two, [program], wanted)).workload?.title).toBe(title);
  });

  it("is a Deployment's container that shares a whole word with the command, if no name fits", async () => {
    const proxy = deployment({ name: "csi-node" }, {}, "proxy");
    const app = deployment({ name: "app", command: ["node", "dist/main.js"] });
    expect((await read([proxy, app], ["node", "src/main.ts"])).workload?.title).toBe("tasks/app");
    await expect(read([proxy, deployment()], ["node", "src/main.ts"])).rejects.toThrow("several containers");
  });

  it("has a note about each flag that is left out because it chooses a cluster", async () => {
    const notes: string[] = [];
    const installPaths = [fileOf([deployment({ args: ["--master=https://a.example", "-v=2"] })])];
    await readInstallation({ installPaths }, ["manager"], (note) => notes.push(note));
    expect(notes.slice(1)).toEqual([expect.stringMatching(/^leaving out --master from that container/)]);
  });

  it("must be named if none fits, and must exist", async () => {
    await expect(read(two, ["./bin/other"])).rejects.toThrow("pass --workload with one of tasks/manager, hooks/main");
    await expect(read(two, ["./bin/manager"], "task")).rejects.toThrow("has no workload task:");
    await expect(read([SETTINGS], ["./bin/manager"], "tasks")).rejects.toThrow("remove --workload");
    await expect(read([])).rejects.toThrow("has no objects");
  });

  it.each([
    [{ command: ["/manager", "serve"], args: ["-v=2"] }, "./bin/other", "serve -v=2"],
    [{ args: ["serve", "-v=2"] }, "./bin/manager", "serve -v=2"],
    [{ args: ["kopf", "run", "--all-namespaces"] }, "venv/bin/kopf", "run --all-namespaces"],
    [{ args: ["kopf", "run", "/src/main.py", "-A"] }, "kopf run main.py", "-A"],
    [{ command: ["tini", "--"], args: ["/manager", "-v=2"] }, "./bin/manager", "-v=2"],
    [{ args: ["--name", "manager"] }, "./bin/manager", "--name manager"],
    [{ args: ["--port", "1", "-v=2", "--fast", "--slow"] }, "manager --port=2 --v 3 --fast=false", "--slow"],
    [{ args: ["--kubeconfig", "/etc/other", "-v=2"] }, "manager", "-v=2"],
    [{ args: ["--master=https://a.example", "--kube-context", "prod", "-v=2"] }, "manager", "-v=2"],
    [{ args: ["--target-kubeconfig=/a", "--k8s-api-server", "a:443", "--apiserver-host=a"] }, "manager", ""],
    [{ args: ["--server=https://a.example:6443", "--api-server=https://kubernetes.default.svc"] }, "manager", ""],
    [{ args: ["--server=https://a.example:8200"] }, "manager", "--server=https://a.example:8200"],
    [{ args: ["--master", "--write-kubeconfig=true"] }, "manager", "--master --write-kubeconfig=true"],
    [{ args: ["--master-name=a", "--kube-api-qps=5"] }, "manager", "--master-name=a --kube-api-qps=5"],
    [{ args: ["/opt/run.sh", "-v=2"] }, "java -jar a.jar", "-v=2"],
    [{ args: ["/opt/run.sh"], volumeMounts: [{ mountPath: "/opt" }] }, "java -jar a.jar", "/opt/run.sh"],
    [{ command: ["/bin/sh", "-c", "exec /manager"] }, "manager", undefined],
  ])("with %j gives %s the arguments %s", (container, program, expected) => {
    expect(containerArguments(container, program.split(" "))?.join(" ")).toBe(expected);
  });
});

it.each(["go run . --v=2 controller", "./bin/app --mode controller", "make -s controller"])(
  "chooses among Deployments by any word of %s",
  async (command) => {
    const both = ["controller", "webhook"].map((name) => other("Deployment", name, {}, { name: `tasks-${name}` }));
    expect((await read(both, command.split(" "))).workload?.title).toBe("controller/tasks-controller");
  },
);

describe("a workload that is not a Deployment", () => {
  const binding = { ...namespaced("RoleBinding", "a"), subjects: [{ kind: "ServiceAccount", name: "ops" }] };
  const database = other("StatefulSet", "db", { serviceAccountName: "ops" }, { name: "db" });
  const task = other("Job", "once", { restartPolicy: "Never" });

  it.each([
    ["is replaced if it fits", [other("DaemonSet", "a"), database, task], undefined, "a/manager"],
    ["may be of any type", [other("Rollout", "a")], undefined, "a/manager"],
    ["is replaced if only it has a role", [database, binding], undefined, "db/db"],
    ["stays without a sign that it is the operator", [database], undefined, undefined],
    ["stays if it ends", [task], undefined, undefined],
    ["is replaced if it is named", [deployment(), task], "once", "once/manager"],
    ["comes after a Deployment", [other("DaemonSet", "a"), deployment({ name: "b" })], undefined, "tasks/b"],
  ])("%s", async (_, objects, wanted, title) => {
    expect((await read(objects, ["./bin/manager"], wanted)).workload?.title).toBe(title);
  });

  const agent = other(
    "DaemonSet",
    "csi",
    {},
    { name: "csi-node", image: "example.com/node:1", command: ["node", "a.js"] },
  );

  it.each([
    ["node operator.mjs", undefined],
    ["env DEBUG=1 /usr/bin/node --no-warnings operator.mjs", undefined],
    ["./bin/operator --scope node", undefined],
    ["./bin/driver node", "csi/csi-node"],
    ["./bin/csi-node", "csi/csi-node"],
    ["node src/a.js", "csi/csi-node"],
  ])("is chosen only by the name of the program: %s replaces %s", async (command, title) => {
    expect((await read([agent], command.split(" "))).workload?.title).toBe(title);
  });

  const bound = (name: string) => [database, { ...binding, roleRef: { kind: "ClusterRole", name } }];
  describe("with a role", () => {
    const withRole = (fields: object) => [...bound("db"), { ...namespaced("ClusterRole", "db"), ...fields }];
    const allowing = (verb: string, resource: string, group = "") =>
      withRole({ rules: [{ verbs: [verb], resources: [resource], apiGroups: [group] }] });
    const custom = convertedType("Task", ["v1"]);

    it.each([
      ["is cluster-admin", true, bound("cluster-admin")],
      ["is view", false, bound("view")],
      ["is aggregated", true, withRole({ aggregationRule: {} })],
      ["writes pods", true, allowing("patch", "pods")],
      ["reads pods", false, allowing("watch", "pods")],
      ["writes Events", false, allowing("patch", "events")],
      ["writes Leases", false, allowing("patch", "leases")],
      ["lacks the custom types", false, [custom, ...allowing("patch", "*")]],
      ["has the custom types", true, [custom, ...allowing("patch", "*", "example.com")]],
      ["has all groups", true, [custom, ...allowing("patch", "*", "*")]],
    ])("that %s is replaced: %s", async (_, isReplaced, objects) => {
      expect((await read(objects)).workload !== undefined).toBe(isReplaced);
    });

    it.each([
      ["writes ConfigMaps", allowing("create", "configmaps"), ["db/db"]],
      ["only reads them", allowing("watch", "configmaps"), []],
      ["belongs to the replaced container", allowing("create", "*", "example.com"), []],
      ["is next to a Deployment", [...allowing("create", "configmaps"), deployment()], []],
    ])("that %s is passed over as a candidate: %j", async (_, objects, titles) => {
      expect((await read([custom, ...objects])).passedOver.map(({ title }) => title)).toEqual(titles);
    });

    it.each([
      ["example.com", "db/db"],
      ["", "tasks/redis"],
    ])("for the group %j competes with a Deployment that has none, and %s is replaced", async (group, title) => {
      const redis = deployment({ name: "redis", image: "redis", command: ["redis-server"] });
      const { workload } = await read([custom, ...allowing("patch", "*", group), redis], ["./bin/operator"]);
      expect(workload?.title).toBe(title);
    });

    it("that lacks the types of --crd stays", async () => {
      const settings = { installPaths: [fileOf(allowing("patch", "pods"))], typePaths: ["types.yaml"] };
      expect((await readInstallation(settings, ["manager"], () => {})).workload).toBeUndefined();
    });
  });

  it("is offered in a note if none is replaced", async () => {
    const notes: string[] = [];
    await readInstallation({ installPaths: [fileOf([database, task])] }, ["manager"], (note) => notes.push(note));
    expect(notes).toEqual([
      expect.stringMatching(/controller does not replace any container .* --workload with one of db\/db$/),
    ]);
  });

  it("has a volume for each claim of a StatefulSet", async () => {
    const set = other("StatefulSet", "a");
    const { workload } = await read([
      { ...set, spec: { ...set.spec, volumeClaimTemplates: [{ metadata: { name: "data" } }] } },
    ]);
    expect(workload?.pod["spec"]).toMatchObject({ volumes: [{ name: "data", emptyDir: {} }] });
  });

  it("may be in a bundle, whose webhooks get a Service and a certificate", async () => {
    const definition = { deploymentName: "tasks", containerPort: 443, targetPort: 9443, webhookPath: "/a" };
    const webhookdefinitions = [
      { ...definition, type: "ValidatingAdmissionWebhook", generateName: "a.example.com" },
      { ...definition, type: "ConversionWebhook", conversionCRDs: ["tasks.example.com"] },
    ];
    const install = { spec: { deployments: [{ name: "tasks", spec: deployment().spec }] } };
    const bundle = { ...namespaced("ClusterServiceVersion", "tasks.v1"), spec: { install, webhookdefinitions } };
    const { types, objects, workload, notTried } = await read([bundle, converted()], ["./bin/other"]);
    const webhooks = [...types, ...objects].flatMap(webhooksIn);
    expect(webhooks.map((webhook) => localTarget(addressOf(webhook), objects, workload)?.port)).toEqual([9443, 9443]);
    expect(objects.filter(({ kind }) => kind === "Secret")).toMatchObject([
      { metadata: { name: "tasks-service-cert" } },
    ]);
    expect(notTried).toEqual([]);
  });
});

describe("a workload without a namespace", () => {
  const subjects = [{ kind: "ServiceAccount", name: "tasks", namespace: NAMESPACE }];
  const binding = { ...bare(namespaced("RoleBinding", "a")), subjects };
  const envFrom = [{ configMapRef: { name: "settings" } }];

  it.each([
    ["the Service of its webhook", {}, [bare(service(9443)), webhookConfiguration()], NAMESPACE],
    ["no webhook of another Service", {}, [webhookConfiguration()], "default"],
    ["its settings", { envFrom }, [SETTINGS], NAMESPACE],
    ["no settings of others", {}, [SETTINGS], "default"],
    ["the binding of its account", {}, [binding], NAMESPACE],
    [
      "no binding if it may watch only its own",
      { env: [{ name: "A", ...field("metadata.namespace") }] },
      [binding],
      "default",
    ],
  ])("follows %s", async (_, container, others, namespace) => {
    const { workload } = await read([bare(deployment(container, { serviceAccountName: "tasks" })), ...others]);
    expect(workload?.pod).toMatchObject({ metadata: { namespace } });
  });
});

describe("webhooks", () => {
  const ports = { ports: [{ name: "hooks", containerPort: 9443 }] };
  const certificate = { ...namespaced("Certificate", "a", "cert-manager.io/v1"), spec: { secretName: "issued" } };

  it.each([9443, "hooks"])("lead to the program's port %s, and trust a generated certificate", async (port) => {
    const placeholder = webhookConfiguration({ ...toService("/a"), caBundle: "Cg==" });
    const { types, objects, workload } = await read([
      placeholder,
      converted(),
      deployment(ports),
      service(port),
      certificate,
    ]);
    const { data } = objects.find(({ kind }) => kind === "Secret") as { data: { "tls.crt": string } };
    const clientConfig = { caBundle: data["tls.crt"] };
    expect([...types, ...objects].flatMap(webhooksIn)).toMatchObject([{ clientConfig }, { clientConfig }]);
    expect(new X509Certificate(atob(data["tls.crt"])).checkHost(HOST)).toBe(HOST);
    const targets = objects.flatMap(webhooksIn).map((webhook) => localTarget(addressOf(webhook), objects, workload));
    expect(targets).toMatchObject([{ port: 9443 }]);
    expect(objects.at(-1)?.["kind"]).toBe("MutatingWebhookConfiguration");
  });

  it.each([
    ["is missing", [], true],
    ["is there for the controller to fill", [namespaced("Secret", "hook-cert")], false],
  ])("get a certificate if their mounted Secret %s: %j, %s", async (_, secrets, isGenerated) => {
    const workload = mounting({ mountPath: "/certs" }, { secret: { secretName: "hook-cert" } });
    const { objects } = await read([workload, service(9443), webhookConfiguration(), ...secrets]);
    expect(objects.filter(({ kind }) => kind === "Secret").map((secret) => "data" in secret)).toEqual([isGenerated]);
  });

  const reads = { env: [{ name: "A", valueFrom: { secretKeyRef: { name: "admission", key: "a" } } }] };

  it.each([
    ["that a Job for certificates names", job("certgen", { args: ["--secret-name=admission"] }), true],
    ["that another Job names", job("passwords", { args: ["--secret-name=admission"] }), false],
    ["that such a Job only reads", job("certgen", reads), false],
  ])("get a Secret %s, with the keys that the container names: %j, %s", async (_, creator, isGenerated) => {
    const args = ["--cert=/certs/cert", "--key=/certs/key", "--login=/certs/login", "/other/a.pem"];
    const workload = mounting({ mountPath: "/certs" }, { secret: { secretName: "admission" } }, { args });
    const { objects } = await read([workload, creator]);
    const entries = objects.filter(({ kind }) => kind === "Secret").flatMap(({ data }) => Object.entries(data));
    const keys = entries.map(([key, value]) => (atob(value).includes("PRIVATE") ? `${key}!` : key));
    expect(keys).toEqual(isGenerated ? ["tls.crt", "tls.key!", "ca.crt", "cert", "key!"] : []);
  });

  it("get no keystore, and that is said", async () => {
    expect((await read([deployment(), keystores(true)])).notTried).toMatchObject([
      { what: "generating the keystore of a" },
    ]);
    expect((await read([deployment(), keystores(false)])).notTried).toEqual([]);
  });

  const withSidecar = deployment({}, { containers: [{ name: "manager" }, { name: "sidecar", ...ports }] });

  it.each([
    ["a URL", { url: "https://hooks.invalid/" }, [deployment(), service(9443)]],
    ["the Service of another workload", toService("/"), [deployment(), service(9443, { app: "other" })]],
    ["the port of another container", toService("/"), [withSidecar, service(9443)]],
    ["no Service", toService("/"), [deployment()]],
    ["no Deployment", toService("/"), [service(9443)]],
  ])("with %s are left out and named", async (_, clientConfig, others) => {
    const { types, objects, notTried } = await read([
      webhookConfiguration(clientConfig),
      converted(clientConfig),
      ...others,
    ]);
    expect([...types, ...objects].flatMap(webhooksIn)).toEqual([]);
    expect(notTried).toMatchObject([{ what: "calling the webhook tasks.example.com, tasks.example.com (conversion)" }]);
  });

  it("convert only with --install", async () => {
    const paths = { typePaths: [fileOf([converted()])], samplePaths: [] };
    const { types } = await read([converted(), deployment(), service(9443)]);
    expect((await readTrialFiles(paths, () => {})).types.flatMap(webhooksIn)).toHaveLength(0);
    expect((await readTrialFiles(paths, () => {}, types)).types.flatMap(webhooksIn)).toHaveLength(1);
  });

  it.each([
    [30_000, /^the API server does not serve the Task/],
    [Infinity, /^the controller did not respond for 2m as the webhook a: /],
  ])("that respond after %d ms hold back the samples", async (respondsAt, message) => {
    const clock = new VirtualClock();
    const from = clock.monotonic();
    const trial = runTrial({
      openCluster: () => openEmbedded([], clock),
      async startProgram({ transport }) {
        await new Api(transport, clock).send("GET", "/api/v1/namespaces/default/configmaps/optional");
        await transport.exchange({ method: "GET", path: "/api/v1/pods?watch=true", headers: {}, pool: "watches" });
        return {
          end: undefined,
          log: () => [],
          output: () => [],
          silentWebhook: async () => (clock.monotonic() - from < respondsAt ? "the webhook a" : undefined),
          async [Symbol.asyncDispose]() {},
        };
      },
      samples: [{ name: "task.yaml", objects: [TASK] }],
      delayMs: 1_000,
      clock,
      signal: new AbortController().signal,
    }).catch((error) => ({ message: error.message, isLate: clock.monotonic() - from >= 30_000 }));
    await clock.advance(300_000);
    expect(await trial).toEqual({ message: expect.stringMatching(message), isLate: true });
  });
});

describe("the objects", () => {
  it("are created without a Deployment too, and the later one of a name counts", async () => {
    const { api, output, notes } = await start([SETTINGS, { ...SETTINGS, data: { color: "red" } }], 'echo "$COLOR $#"');
    const { body } = await api.send("GET", `/api/v1/namespaces/${NAMESPACE}/configmaps/settings`);
    expect([body["data"], await output(), notes]).toEqual([{ color: "red" }, ["mine 0"], []]);
  });

  it.each([
    ["test", false],
    ["pre-delete,pre-upgrade", false],
    ["pre-install,pre-upgrade", true],
  ])("include the Helm hook %s: %s", async (events, isCreated) => {
    const hook = { ...SETTINGS, metadata: { name: "hook", annotations: { "helm.sh/hook": events } } };
    const { objects, notTried } = await read([hook]);
    expect([objects.length, notTried.map(({ what }) => what)]).toEqual(
      isCreated ? [1, []] : [0, ["creating the Helm hook hook"]],
    );
  });

  it("are named if they are left out", async () => {
    const role = namespaced("Role", "a", "rbac.authorization.k8s.io/v1");
    const aggregated = {
      apiVersion: "apiregistration.k8s.io/v1",
      kind: "APIService",
      metadata: { name: "v1.a.example.com" },
    };
    const types = [convertedType("Task", ["v1", "v2"]), convertedType("Single", ["v1"])];
    const workload = deployment({}, { initContainers: [{ name: "migrate" }] });
    const { program, cluster } = await start([role, aggregated, ...types, workload, service(9443)], "true");
    expect(program.notTried?.map(({ what }) => what)).toEqual([
      "serving the APIService v1.a.example.com",
      "running the init container migrate",
      "calling the webhook tasks.example.com (conversion)",
      "installing Role",
    ]);
    expect([await program.silentWebhook?.(), cluster.lacks?.([])]).toEqual([undefined, undefined]);
  });

  it.each([
    [[keyRef("user")], `the container tasks/manager needs the Secret ${NAMESPACE}/login`],
    [[keyRef("group"), LOGIN], `needs the key group of the Secret ${NAMESPACE}/login`],
    [[mounting({ mountPath: "/a" }, { secret: { secretName: "login" } })], `needs the Secret ${NAMESPACE}/login`],
    [[deployment({ envFrom: [{ configMapRef: { name: "settings" } }] })], `needs the ConfigMap ${NAMESPACE}/settings`],
    [[mounting({ mountPath: "/a" }, items("../../b")), SETTINGS], "the path ../../b points outside the volume one"],
    [[mounting({ mountPath: "/a".padEnd(300, "a") }, items("b")), SETTINGS], "cannot mount /aaa"],
    [[namespaced("ConfigMap", "no/name")], "the API server rejected the ConfigMap no/name: "],
  ])("end the trial if they are wrong, case %#", async (objects, message) => {
    await expect(start(objects, "true")).rejects.toMatchObject({
      code: "RACE_INSTALL",
      message: expect.stringContaining(message),
    });
  });
});

describe("the variables", () => {
  it("come from the container, its objects and its pod", async () => {
    const env = [
      { name: "COLOR", value: "$(SET_color) $$(SET_color) $(UNKNOWN)" },
      { name: "A", valueFrom: { secretKeyRef: { name: "login", key: "user" } } },
      { name: "B", valueFrom: { configMapKeyRef: { name: "missing", key: "a", optional: true } } },
      { name: "C", ...field("metadata.name") },
      { name: "D", ...field("metadata.labels['app']") },
      { name: "E", ...field("status.podIP") },
      { name: "F", ...resource("limits.cpu") },
      { name: "G", ...resource("limits.memory", "1Mi") },
      { name: "KUBECONFIG", value: "/etc/other" },
    ];
    const envFrom = [{ prefix: "SET_", configMapRef: { name: "settings" } }];
    const resources = { limits: { cpu: "1500m", memory: "1Gi" } };
    const script = 'echo "$COLOR"; echo $A ${B-unset} $C $D $E $F $G $1 ${KUBECONFIG##*/}';
    const { api, output } = await start(
      [deployment({ env, envFrom, resources, args: ["--user=$(A)"] }), SETTINGS, LOGIN],
      script,
    );
    expect(await output()).toEqual([
      "brown $(SET_color) $(UNKNOWN)",
      "ann unset tasks-local tasks 127.0.0.1 2 1024 --user=ann kubeconfig",
    ]);
    expect(await api.send("GET", `/api/v1/namespaces/${NAMESPACE}/pods/tasks-local`)).toMatchObject({ status: 200 });
  });

  it("name the node, and the resources of another container", async () => {
    const memory = { resourceFieldRef: { containerName: "other", resource: "limits.memory" } };
    const env = [
      { name: "A", ...field("spec.nodeName") },
      { name: "B", ...field("status.hostIPs") },
      { name: "C", valueFrom: memory },
    ];
    const containers = [
      { name: "manager", env },
      { name: "other", resources: { limits: { memory: "1Ki" } } },
    ];
    const { output } = await start([deployment({}, { containers })], "echo $A $B $C");
    expect(await output()).toEqual([`${NODE_NAME} 127.0.0.1 1024`]);
  });

  it.each([
    [true, "192.0.2.7 80 192.0.2.7:80"],
    [false, "$(MY_DB_SERVICE_HOST):80"],
  ])("announce Services if enableServiceLinks is %s", async (enableServiceLinks, expected) => {
    const spec = { clusterIP: "192.0.2.7", ports: [{ name: "web", port: 80 }] };
    const workload = deployment({ args: ["$(MY_DB_SERVICE_HOST):80"] }, { enableServiceLinks });
    const script = "echo $MY_DB_SERVICE_HOST $MY_DB_SERVICE_PORT_WEB $1";
    const { output } = await start([workload, { ...namespaced("Service", "my-db"), spec }], script);
    expect(await output()).toEqual([expected]);
  });

  it("give the first port of a Service where they name none", async () => {
    const spec = {
      clusterIP: "192.0.2.7",
      ports: [
        { name: "web", port: 80 },
        { name: "admin", port: 81 },
      ],
    };
    const script = "echo $MY_DB_SERVICE_PORT $MY_DB_PORT $MY_DB_SERVICE_PORT_ADMIN";
    const { output } = await start([deployment(), { ...namespaced("Service", "my-db"), spec }], script);
    expect(await output()).toEqual(["80 tcp://192.0.2.7:80 81"]);
  });
});

describe.for([false, true])("with a mount namespace: %s, the files", { timeout: 120_000 }, (inNamespace) => {
  const test = it.skipIf(inNamespace && !hasMountNamespace);
  const settings = { configMap: { name: "settings" } };

  test("are those of each kind of volume", async () => {
    const labels = { downwardAPI: { items: [{ path: "pod/labels", fieldRef: { fieldPath: "metadata.labels" } }] } };
    const volumes = [
      { name: "one", ...settings },
      { name: "all", projected: { sources: [{ secret: { name: "login" } }, labels] } },
      { name: "empty", emptyDir: {} },
    ];
    const volumeMounts = [
      { name: "one", mountPath: "/size.txt", subPath: "size" },
      { name: "all", mountPath: "/etc/all" },
      { name: "empty", mountPath: "/tmp" },
    ];
    const args = ["/size.txt", "/etc/all/user", "/etc/all/pod/labels"];
    const env = [{ name: "NEW", value: "/tmp/made-by-a-pod" }];
    const script = 'echo new >$NEW && cat "$@" $NEW && test -f $KUBECONFIG && test -f /etc/passwd && echo all';
    const { output } = await start(
      [deployment({ volumeMounts, args, env }, { volumes }), SETTINGS, LOGIN],
      script,
      inNamespace,
    );
    expect(await output()).toEqual(['2annapp="tasks"new', "all"]);
    expect(["/size.txt", "/etc/all", "/tmp/made-by-a-pod"].filter(existsSync)).toEqual([]);
  });

  test("follow their object", async () => {
    const workload = mounting(
      { mountPath: "/certs" },
      { secret: { secretName: "empty" } },
      { args: ["/certs/tls.crt"] },
    );
    const script = "echo started; until test -f $1; do /bin/sleep 0.05; done; cat $1";
    const { api, program, output } = await start([workload, namespaced("Secret", "empty")], script, inNamespace);
    await expect.poll(() => program.log(), { timeout: 60_000 }).toEqual(["started"]);
    await api.require("PATCH", `/api/v1/namespaces/${NAMESPACE}/secrets/empty`, { data: { "tls.crt": btoa("made") } });
    expect(await output()).toEqual(["started", "made"]);
  });

  test("have their mode, and may be a token or the CA of the cluster", async () => {
    const sources = [
      { configMap: { name: "settings", items: [{ key: "color", path: "a", mode: 0o755 }] } },
      { configMap: { name: "kube-root-ca.crt" } },
      { serviceAccountToken: { path: "token" } },
    ];
    const workload = mounting(
      { mountPath: "/all" },
      { projected: { defaultMode: 0o600, sources } },
      { args: ["/all"] },
    );
    const { output } = await start([workload, SETTINGS], "cd $1; /usr/bin/stat -c '%n %a' *; cat token", inNamespace);
    expect(await output()).toEqual(["a 755", "ca.crt 600", "token 600", "***"]);
  });

  test("are found by a path from the container's working folder, unless the user has such a file", async () => {
    const data = { "a.yaml": "found", "package.json": "hidden", serve: "" };
    const args = ["a.yaml", "package.json", "serve", "b.yaml"];
    const workload = mounting({ mountPath: "/app" }, settings, { workingDir: "/app", args });
    const { output } = await start([workload, { ...SETTINGS, data }], 'cat $1; shift; echo " $*"', inNamespace);
    expect(await output()).toEqual(["found package.json serve b.yaml"]);
  });

  test("may be chosen by a variable, whose name may have dots", async () => {
    const env = [{ name: "the.key", value: "color" }];
    const workload = mounting({ mountPath: "/a.txt", subPathExpr: "$(the.key)" }, settings, { env, args: ["/a.txt"] });
    const script = `cat $1; /bin/grep -ao the.key=color /proc/$$/environ`;
    const { output } = await start([workload, SETTINGS], script, inNamespace);
    expect(await output()).toEqual(["brownthe.key=color"]);
  });

  test("go with their key", async () => {
    const workload = mounting({ mountPath: "/app" }, settings, { args: ["/app"] });
    const script = "echo started; while test -f $1/size; do /bin/sleep 0.05; done; ls $1";
    const { api, program, output } = await start([workload, SETTINGS], script, inNamespace);
    await expect.poll(() => program.log(), { timeout: 60_000 }).toEqual(["started"]);
    await api.require("PATCH", `/api/v1/namespaces/${NAMESPACE}/configmaps/settings`, { data: { size: null } });
    expect(await output()).toEqual(["started", "color"]);
  });

  test("stay in the folder of the run", async () => {
    const outside = folderOf({ own: "" });
    const workload = mounting({ mountPath: `/../../../../..${outside}` }, settings, { args: [outside] });
    const { output } = await start([workload, SETTINGS], "ls $1", inNamespace);
    expect(await output()).toEqual(["color", "size"]);
    expect(readdirSync(outside)).toEqual(["own"]);
    if (inNamespace) expect(readFileSync("/proc/self/mountinfo", "utf8")).not.toContain("stalewatch-race-");
  });

  test("have a service account, or else leader election is off", async () => {
    const script = 'echo "$1 ${KUBERNETES_SERVICE_HOST-none}"; test -z $KUBERNETES_SERVICE_HOST || cat $2/namespace';
    const workload = deployment({ args: ["--leader-elect", "/var/run/secrets/kubernetes.io/serviceaccount"] });
    const { output, notes } = await start([workload], script, inNamespace);
    expect(await output()).toEqual(
      inNamespace ? ["--leader-elect 127.0.0.1", NAMESPACE] : ["--leader-elect=false none"],
    );
    expect(notes).toEqual(inNamespace ? [] : [expect.stringContaining("does not allow mount namespaces")]);
  });
});

it.skipIf(!hasMountNamespace).for([
  ["manager", "ca.crt namespace token"],
  ["kopf", "ca.crt namespace"],
] as const)("gives %s the files %s of a service account", async ([name, files]) => {
  const { output } = await start(
    [deployment()],
    "echo $(ls /var/run/secrets/kubernetes.io/serviceaccount)",
    true,
    name,
  );
  expect(await output()).toEqual([files]);
});

// The embedded API server has no nodes, so only the request shows this.
it("starts the program of a Deployment in a cluster that has a node with an address", async () => {
  const { requests } = await start([deployment()], "true");
  const creates = requests
    .filter(({ path }) => path === "/api/v1/nodes")
    .map(({ method, path, body }) => [method, path, JSON.parse(body)]);
  expect(creates).toMatchObject([["POST", "/api/v1/nodes", { status: { addresses: [{ address: "192.0.2.1" }] } }]]);
});
