// What `--install` creates, and what the program gets from its container. test/real/race.test.ts has the calls of webhooks.
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createServer } from "node:tls";
import { describe, expect, it, onTestFinished } from "vitest";
import { readInstallation, readTrialFiles } from "../../src/race/local/index.ts";
import { findUnshare } from "../../src/race/local/install/pod-root.ts";
import { startInstalled } from "../../src/race/local/install/start.ts";
import { firstUnreachable, webhooksIn } from "../../src/race/local/install/webhooks.ts";
import { containerArguments } from "../../src/race/local/install/workload.ts";
import { Api, runTrial } from "../../src/race/trial/index.ts";
import { Mirror } from "../../src/race/trial/mirror.ts";
import { systemClock, VirtualClock } from "../../src/runtime/base/index.ts";
import { selfSignedPair } from "../../src/runtime/server/index.ts";
import { openEmbedded } from "../../src/testing/index.ts";
import { folderOf } from "../monitor/sources/files.ts";
import { TASK } from "./controllers.ts";
import {
  convertedType,
  deployment,
  NAMESPACE,
  namespaced,
  service,
  toService,
  webhookConfiguration,
} from "./installations.ts";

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

  it("has a note about each flag that is left out because it chooses a cluster", async () => {
    const notes: string[] = [];
    const installPaths = [fileOf([deployment({ args: ["--master=https://a.example", "-v=2"] })])];
    await readInstallation({ installPaths }, ["manager"], (note) => notes.push(note));
    expect(notes.slice(1)).toEqual([expect.stringMatching(/^leaving out --master of that container/)]);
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
    [{ command: ["/bin/sh", "-c", "exec /manager"] }, "manager", undefined],
  ])("with %j gives %s the arguments %s", (container, program, expected) => {
    expect(containerArguments(container, program.split(" "))?.join(" ")).toBe(expected);
  });
});

describe("webhooks", () => {
  const ports = { ports: [{ name: "hooks", containerPort: 9443 }] };
  const certificate = { ...namespaced("Certificate", "a", "cert-manager.io/v1"), spec: { secretName: "issued" } };

  it.each([9443, "hooks"])("lead to the program's port %s, and trust a generated certificate", async (port) => {
    const placeholder = webhookConfiguration({ ...toService("/a"), caBundle: "Cg==" });
    const { types, objects } = await read([placeholder, converted(), deployment(ports), service(port), certificate]);
    const { data } = objects.find(({ kind }) => kind === "Secret") as { data: { "tls.crt": string } };
    const clientConfig = { service: { port: 9443 }, caBundle: data["tls.crt"] };
    expect([...types, ...objects].flatMap(webhooksIn)).toMatchObject([{ clientConfig }, { clientConfig }]);
    expect(new X509Certificate(atob(data["tls.crt"])).checkHost(HOST)).toBe(HOST);
    expect(objects.find(({ kind }) => kind === "Service")?.["spec"]).toEqual({
      type: "ExternalName",
      externalName: "127.0.0.1",
    });
    expect(objects.at(-1)?.["kind"]).toBe("MutatingWebhookConfiguration");
  });

  it.each([
    ["is missing", [], true],
    ["is there for the program to fill", [namespaced("Secret", "hook-cert")], false],
  ])("get a certificate if their mounted Secret %s: %j, %s", async (_, secrets, isGenerated) => {
    const workload = mounting({ mountPath: "/certs" }, { secret: { secretName: "hook-cert" } });
    const { objects } = await read([workload, service(9443), webhookConfiguration(), ...secrets]);
    expect(objects.filter(({ kind }) => kind === "Secret").map((secret) => "data" in secret)).toEqual([isGenerated]);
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
    [Infinity, /^the program has not answered for 2m as the webhook a: /],
  ])("that answer after %d ms hold back the samples", async (answersAt, message) => {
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
          silentWebhook: async () => (clock.monotonic() - from < answersAt ? "the webhook a" : undefined),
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

  it("answer only with the certificate of their caBundle", async () => {
    const pair = selfSignedPair(Date.now(), [HOST]);
    const server = createServer(pair, (socket) => socket.end()).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const silent = (cert: string) =>
      firstUnreachable([
        { name: "a", clientConfig: { service: { name: "hooks", namespace: NAMESPACE, port }, caBundle: btoa(cert) } },
      ]);
    expect(await silent(pair.cert)).toBeUndefined();
    expect(await silent("")).toBe("the webhook a (it has no caBundle)");
    expect(await silent(selfSignedPair(Date.now(), [HOST]).cert)).toMatch(/^the webhook a on port .*certificate/);
    await once(server.close(), "close");
    expect(await silent(pair.cert)).toContain("ECONNREFUSED");
  });
});

describe("the objects", () => {
  it("are created without a Deployment too, and the later one of a name counts", async () => {
    const { api, output, notes } = await start([SETTINGS, { ...SETTINGS, data: { color: "red" } }], 'echo "$COLOR $#"');
    const { body } = await api.send("GET", `/api/v1/namespaces/${NAMESPACE}/configmaps/settings`);
    expect([body["data"], await output(), notes]).toEqual([{ color: "red" }, ["mine 0"], []]);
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
    [[mounting({ mountPath: "/a" }, items("../../b")), SETTINGS], "the path ../../b leaves the volume one"],
    [[mounting({ mountPath: "/a".padEnd(300, "a") }, items("b")), SETTINGS], "cannot mount /aaa"],
    [[namespaced("ConfigMap", "no/name")], "the API server has refused the ConfigMap no/name: "],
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
    expect(notes).toEqual(inNamespace ? [] : [expect.stringContaining("allows no mount namespace")]);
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
