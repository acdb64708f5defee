// The installed `stalewatch race` with bad input, with signals, and in a cluster that has other users. Needs Linux.
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { definitionOf, TASK } from "../../race/controllers.ts";
import { isRunning } from "../../race/processes.ts";
import { clusterTools, describeReal, eventually, RealCluster, requireTool } from "../../real/harness/index.ts";
import { controller, nodeWith, RaceProject, TASK_FILES } from "../../real/race-process.ts";

const PATIENCE = { timeoutMs: 240_000 };
const CORRECT = ["--", ...controller("duplicate", true)];
const KUBECTL = "kubectl --cache-dir=$HOME/cache";

/** Returns the words of a program that is a shell script. */
function script(text: string): readonly string[] {
  return ["--", "sh", "-c", text];
}

function withKubectl(): Record<string, string> {
  return { PATH: `${requireTool("kubectl").replace(/\/kubectl$/, "")}:${process.env["PATH"]}` };
}

function reportsOf(project: RaceProject): { namespace: string }[] {
  const lines = project.read("reports.jsonl").trim().split("\n");
  return lines.map((line) => JSON.parse(line) as { namespace: string });
}

describeReal("stalewatch race", [...clusterTools, "kubectl"], () => {
  describe.concurrent("exits with 1", () => {
    test.for([
      ["does not exist", ["--", "./manager"], /ENOENT/],
      ["does not start", script("echo no such flag >&2; exit 2"), /code 2 .*first request[^]*log:\n +no such flag/],
      ["exits with 0", script("true"), /code 0 .*first request/],
      ["ignores KUBECONFIG", script("echo waiting; sleep 600"), /KUBECONFIG[^]*log:\n +waiting/],
      ["writes nothing", script(`${KUBECTL} get --raw '/apis/example.com/v1/tasks?watch=1'`), /(not|n't) write/],
      [
        "needs a type that the embedded API server lacks",
        script(`${KUBECTL} get --raw /apis/networking.k8s.io/v1/ingresses`),
        /ingresses.networking.k8s.io.*setup-envtest/,
      ],
      [
        "has a scenario that fails",
        ["--scenario", "echo typo; exit 4", ...CORRECT],
        /scenario .* code 4[^]*log:\n +typo/,
      ],
    ] as const)("if the program %s", async ([, args, message], context) => {
      await using project = new RaceProject();
      context.expect(await project.race([...TASK_FILES, ...args], withKubectl()), project.stderr).toBe(1);
      context.expect(project.stderr).toMatch(message);
      context.expect([project.stdout, project.remains()]).toEqual(["", []]);
    });

    test("if the program crashes in the baseline, and prints its log without credentials", async (context) => {
      await using project = new RaceProject();
      const token = `grep -o '[0-9a-f]\\{64\\}' "$KUBECONFIG"`;
      const crash = `${KUBECTL} get --raw /api; echo "got $(${token})"; echo password=hunter2; kill -KILL $$`;
      context.expect(await project.race([...TASK_FILES, ...script(crash)], withKubectl())).toBe(1);
      context.expect(project.stderr).toMatch(/SIGKILL.*first watch[^]*got \*\*\*\n +password=/);
      context.expect(project.stderr).not.toMatch(/hunter2|[\da-f]{64}/);
    });

    test.for([
      ["task.json", { ...TASK, metadata: { name: "A_" } }, /Task.*task.json.*metadata.name/],
      ["task.json", { ...TASK, kind: "Other" }, /Other .*--crd/],
      ["crd.json", { ...definitionOf("Task"), metadata: { name: "a" } }, /CustomResourceDefinition a\b/],
    ] as const)("if a real API server refuses %s", async ([file, object, message], context) => {
      await using project = new RaceProject();
      project.write(file, object);
      context.expect(await project.race([...TASK_FILES, ...CORRECT], project.assets())).toBe(1);
      context.expect(project.stderr).toMatch(message);
      context.expect(project.remains()).toEqual([]);
    });
  });

  describe("leaves no process and no file", () => {
    const stubborn = `trap '' INT TERM HUP; timeout 600 sh -c 'echo $$ >>pids; exec sleep 600' & echo $$ >>pids`;

    test.each([
      [["SIGINT", "SIGINT"], 130],
      [["SIGTERM"], 143],
      [["SIGHUP"], 129],
    ] as const)("after %j", async (signals, code) => {
      await using project = new RaceProject();
      const program = [...script(`${stubborn}; exec "$0" "$@"`), ...controller("duplicate", true)];
      const ended = project.race([...TASK_FILES, "--scenario", `${stubborn}; wait`, ...program]);
      const pids = (): number[] => project.read("pids").trim().split("\n").map(Number);
      await eventually("the controller and the scenario run", () => pids().filter(isRunning).length === 4, PATIENCE);
      for (const signal of signals) {
        project.signal(signal);
        await eventually("it stops", () => project.stderr.includes("note: stopping"), { ...PATIENCE, everyMs: 1 });
      }
      expect(await ended).toBe(code);
      expect([pids().filter(isRunning), project.remains(), project.stdout]).toEqual([[], [], ""]);
    });

    test("after SIGINT during the start of the API server", async () => {
      await using project = new RaceProject();
      const ended = project.race([...TASK_FILES, ...CORRECT], project.assets());
      const starts = (): boolean => project.remains().some((line) => line.includes("kube-apiserver"));
      await eventually("the API server starts", starts, PATIENCE);
      project.signal("SIGINT");
      expect([await ended, project.remains()]).toEqual([130, []]);
      expect(project.stderr).not.toContain("error");
    });
  });

  test("never reaches the user's own cluster, and passes on none of the user's credentials", async () => {
    let connections = 0;
    await using decoy = createServer((socket) => {
      connections++;
      socket.destroy();
    });
    await once(decoy.listen(0, "127.0.0.1"), "listening");
    const { port } = decoy.address() as AddressInfo;
    const server = `https://127.0.0.1:${port}`;
    await using project = new RaceProject();
    const kubeconfig = project.write(".kube/config", {
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name: "mine", cluster: { server } }],
      users: [{ name: "mine", user: { token: "hunter2" } }],
      contexts: [{ name: "mine", context: { cluster: "mine", user: "mine" } }],
      "current-context": "mine",
    });
    const variables = {
      ...withKubectl(),
      KUBECONFIG: kubeconfig,
      KUBERNETES_MASTER: server,
      KUBERNETES_SERVICE_HOST: "127.0.0.1",
      KUBERNETES_SERVICE_PORT: String(port),
      STALEWATCH_CONTEXT: "mine",
      STALEWATCH_KUBECONFIG: kubeconfig,
      STALEWATCH_CONFIG: project.write("settings.json", { context: "mine", kubeconfig }),
      GITHUB_TOKEN: "hunter2",
    };
    const record = `(env; ls -A "$HOME"; cat "$KUBECONFIG") >>seen`;
    const scenario = `${record}; ${KUBECTL} get --raw /apis/example.com/v1/namespaces/default/tasks/a`;
    const program = [...script(`${record}; exec "$0" "$@"`), ...controller("duplicate", true)];
    const args = [...TASK_FILES, "--resource", "jobs", "--scenario", scenario, ...program];
    expect(await project.race(args, variables), project.stderr).toBe(0);
    const seen = project.read("seen");
    expect(seen.match(/^KUBECONFIG=/gm)).toHaveLength(8);
    expect(seen + project.stdout + project.stderr).not.toMatch(new RegExp(`hunter2|[:=]${port}\\b|\\.kube|\\bmine\\b`));

    expect(await project.race([...TASK_FILES, ...script("false")], variables)).toBe(1);
    expect(project.stderr).toMatch(/GITHUB_TOKEN, KUBERNETES_MASTER, /);
    expect(connections).toBe(0);

    expect(await project.race([...TASK_FILES, "--context", "mine", ...CORRECT], variables)).toBe(1);
    expect(connections).toBeGreaterThan(0);
    expect(project.stderr).not.toContain("hunter2");
  });

  test("prints a race that it finds", async () => {
    await using project = new RaceProject();
    const args = [...TASK_FILES, "--resource", "jobs", "--delay", "2s", "--", ...controller("duplicate", false)];
    expect(await project.race(args), project.stderr).toBe(10);
    expect(project.stdout).toMatch(
      /^Race with jobs.batch delayed by 2s:\n {2}created jobs.batch\/a-\*[^]*Timeline:[^]*Repeat it:[^]*Fixes:[^]*Found 1 race/,
    );
  });

  describe("with --context", () => {
    const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    const ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
    const REPORT = { task: "a", inside: [201, 201, 201, 201, 200], outside: [403, 403, 403] };
    const theirs = { metadata: { name: "theirs" } };
    let cluster: RealCluster;
    let before: unknown;

    /** Returns each object whole, with its resourceVersion. */
    async function contents(): Promise<unknown> {
      const paths = [DEFINITIONS, ROLES, "/api/v1/namespaces", "/api/v1/configmaps", "/apis/example.com/v1/tasks"];
      return await Promise.all(paths.map(async (path) => (await cluster.raw.get(path)).items));
    }

    beforeAll(async () => {
      cluster = await RealCluster.start();
      await cluster.raw.post(DEFINITIONS, definitionOf("Task"));
      await cluster.raw.post(ROLES, theirs);
      await cluster.raw.post("/api/v1/namespaces", { metadata: { name: "shop" } });
      await cluster.raw.post("/api/v1/namespaces/shop/configmaps", theirs);
      const task = { ...TASK, ...theirs };
      await eventually("Tasks are served", () => cluster.raw.post("/apis/example.com/v1/namespaces/shop/tasks", task));
      before = await eventually("Tasks can be listed", contents);
    });
    afterAll(() => cluster.stop());

    function greedy(project: RaceProject, finalizer: string, ...flags: readonly string[]): Promise<number> {
      const items = [definitionOf("Task", "Cluster"), definitionOf("Note"), definitionOf("Fleet", "Cluster")];
      project.write("crd.json", { apiVersion: "v1", kind: "List", items });
      project.write("task.json", { ...TASK, metadata: { name: "a", namespace: "shop" } });
      const program = [...nodeWith("long/delays/race-command/greedy.ts"), finalizer];
      const args = [...TASK_FILES, "--context", "real", ...flags, "--", ...program];
      return project.race(args, { KUBECONFIG: cluster.kubeconfig({ namespace: "shop" }) });
    }

    test("gives each run a namespace, refuses writes outside it, and leaves the cluster as it was", async () => {
      await using project = new RaceProject();
      expect(await greedy(project, "example.com/hold", "--try", "late", "-o", "json"), project.stderr).toBe(0);
      expect(JSON.parse(project.stdout)).toMatchObject({ cluster: "existing", races: [], runs: 3 });
      const reports = reportsOf(project);
      expect(reports).toMatchObject([REPORT, REPORT, REPORT]);
      expect(new Set(reports.map(({ namespace }) => /^stalewatch-race-\w+$/.exec(namespace)?.[0])).size).toBe(3);
      expect(project.stderr.match(/^note: [^,]*/gm)).toEqual([
        "note: using the cluster's own definition of tasks.example.com",
        "note: refused PATCH clusterroles.rbac.authorization.k8s.io/theirs",
        "note: refused DELETE configmaps/theirs in namespace shop",
        "note: refused DELETE customresourcedefinitions.apiextensions.k8s.io/tasks.example.com",
      ]);
      expect(await contents()).toEqual(before);
    });

    test("leaves the cluster as it was after Ctrl-C, twice, which has also ended the reader of its output", async () => {
      await using project = new RaceProject();
      const ended = greedy(project, "example.com/hold", "--scenario", "sleep 600");
      expect(await eventually("the controller has written", () => reportsOf(project), PATIENCE)).toMatchObject([
        REPORT,
      ]);
      project.closeOutput();
      project.signal("SIGINT");
      await eventually("the controller is stopped", () => project.remains().length === 0, PATIENCE);
      project.signal("SIGINT");
      expect(await ended).toBe(130);
      expect(await contents()).toEqual(before);
    });

    test("names what it cannot remove", async () => {
      await using project = new RaceProject();
      const ended = greedy(project, "example.kubernetes.io/hold", "--scenario", "sleep 600");
      await eventually("the controller has written", () => reportsOf(project), PATIENCE);
      project.signal("SIGTERM");
      expect(await ended).toBe(143);
      expect(project.stderr.match(/could not remove .*/g)).toEqual([
        expect.stringContaining("clusterroles.rbac.authorization.k8s.io/of-run"),
      ]);
      await cluster.raw.patch(`${ROLES}/of-run`, { metadata: { finalizers: null } });
      expect(await contents()).toEqual(before);
    });
  });
});
