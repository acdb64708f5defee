// Trials of the installed `stalewatch race` with controllers in processes of their own. They mostly wait, so all run concurrently.
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { definitionOf, TASK } from "../race/controllers.ts";
import { convertedType, deployment, namespaced, service, webhookConfiguration } from "../race/installations.ts";
import { freePort } from "./harness/index.ts";
import { controller, nodeWith, RaceProject, TASK_FILES } from "./race-process.ts";

export const OPTIONS = { concurrent: true, timeout: 600_000 };
/** A busy machine may need more than the default for the steps of a race. */
export const DELAY = ["--delay", "2s"];

const RBAC = "rbac.authorization.k8s.io/v1";

const CASES = {
  duplicate: { resource: "jobs.batch", kind: "created" },
  finalizer: { resource: "jobs.batch", kind: "owner-first" },
  twice: { resource: "tasks.example.com", kind: "created" },
} as const;

export function testRace(name: keyof typeof CASES): void {
  const { resource, kind } = CASES[name];
  test(`finds the race ${name}`, OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    project.write("install.json", deployment());
    const installation = name === "twice" ? ["--install", "install.json", "--workload", "tasks"] : [];
    const flags = [...installation, ...TASK_FILES, "--resource", resource, ...DELAY];
    const code = await project.race([...flags, "-o", "json", "--", ...controller(name, false)]);
    expect(code, project.stdout + project.stderr).toBe(10);
    expect(JSON.parse(project.stdout)).toMatchObject({
      cluster: "embedded",
      delaySeconds: 2,
      races: [
        {
          delayed: resource,
          differences: expect.arrayContaining([expect.objectContaining({ kind })]),
          command: expect.stringContaining(` race ${flags.join(" ")} -- `),
        },
      ],
    });
    expect(project.stderr).toContain(`note: found a race with ${resource} delayed\n`);
    expect(project.remains()).toEqual([]);
  });
}

/** On a real API server, the trial has all its scenarios. */
export function testGate(name: keyof typeof CASES, server: "real" | "embedded"): void {
  const { resource } = CASES[name];
  const isReal = server === "real";
  test(`finds no race in ${name} with the gate, on the ${server} API server`, OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const schema = { type: "object", properties: { spec: { type: "object" }, status: { type: "object" } } };
    if (isReal) project.write("crd.json", definitionOf("Task", "Namespaced", schema));
    const kinds = isReal ? [] : ["--try", "late"];
    const args = [...TASK_FILES, "--resource", resource, ...DELAY, ...kinds, "--", ...controller(name, true)];
    expect(await project.race(args, isReal ? project.assets() : {}), project.stdout + project.stderr).toBe(0);
    expect(project.stdout).toMatch(
      new RegExp(`^No race found in \\d+ runs. Delayed by 2s, one at a time: ${resource}`),
    );
    expect(project.stderr.includes("using the embedded API server")).toBe(!isReal);
    // A real API server keeps the field that raises the generation only if the trial has added it to the type.
    expect(project.stdout).not.toContain("incrementing the generation");
    expect(project.stderr.includes("delayed by 2s, with a deleted child")).toBe(isReal);
    expect(project.remains()).toEqual([]);
  });
}

export function testPassedOver(): void {
  test("does not pass if a container that it has not replaced may be the controller", OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const set = { ...deployment({}, { serviceAccountName: "tasks" }), kind: "StatefulSet" };
    const role = {
      ...namespaced("Role", "tasks", RBAC),
      rules: [{ apiGroups: ["batch"], resources: ["jobs"], verbs: ["*"] }],
    };
    const binding = {
      ...namespaced("RoleBinding", "tasks", RBAC),
      roleRef: { kind: "Role", name: "tasks" },
      subjects: [{ kind: "ServiceAccount", name: "tasks" }],
    };
    project.write("install.json", { kind: "List", items: [set, role, binding] });
    const flags = ["--install", "install.json", ...TASK_FILES, "--resource", "jobs", "--try", "late"];
    expect(await project.race([...flags, "--", ...controller("duplicate", true)]), project.stderr).toBe(1);
    expect(project.stdout).toMatch(/^The trial is unfinished, with no race so far/);
    expect(project.stderr).toMatch(
      /^error: .*controller did not replace any container.*--workload with one of tasks\/manager/m,
    );
  });
}

export function testInstallation({ inNamespace }: { inNamespace: boolean }): void {
  test(`runs an installation, with a mount namespace: ${inNamespace}`, OPTIONS, async ({ expect }) => {
    await using project = new RaceProject();
    const port = await freePort();
    const container = {
      args: ["/etc/tasks/color", "/etc/hooks"],
      // Each way to register a webhook is tried once.
      env: [
        { name: "WEBHOOK_PORT", value: String(port) },
        { name: "REGISTERS", value: inNamespace ? "" : JSON.stringify(webhookConfiguration()) },
      ],
      volumeMounts: [
        { name: "settings", mountPath: "/etc/tasks" },
        { name: "certs", mountPath: "/etc/hooks" },
      ],
    };
    const volumes = [
      { name: "settings", configMap: { name: "settings" } },
      { name: "certs", secret: { secretName: "issued" } },
    ];
    const items = [
      convertedType("Task", ["v1", "v2"]),
      ...(inNamespace ? [webhookConfiguration()] : []),
      service(port),
      deployment(container, { volumes }),
      { ...namespaced("ConfigMap", "settings"), data: { color: "brown" } },
      { ...namespaced("Certificate", "hooks", "cert-manager.io/v1"), spec: { secretName: "issued" } },
    ];
    project.write("install.json", { kind: "List", items });
    project.write("task.json", { ...TASK, apiVersion: "example.com/v2" });
    if (!inNamespace) symlinkSync("/bin/false", join(project.folder, "unshare"));
    // In the namespace, only the service account leads to the cluster.
    const program = [...(inNamespace ? ["env", "-u", "KUBECONFIG"] : []), ...nodeWith("race/installed-program.ts")];
    const flags = ["--install", "install.json", "--apply", "task.json", "--resource", "jobs", "--artifacts", "runs"];
    const variables = { ...project.assets(), PATH: `${project.folder}:${process.env["PATH"]}` };
    expect(
      await project.race([...flags, "--try", "late", "--", ...program], variables),
      project.stdout + project.stderr,
    ).toBe(0);
    expect(project.read("runs/run-01.writes.jsonl")).toContain('"resource":"jobs.batch","name":"brown"');
    expect(project.read("runs/run-01.log")).toContain("converted to example.com/v1");
    expect(project.stdout).toContain("- installing Certificate: ");
    expect(project.stderr.includes("does not allow mount namespaces")).toBe(!inNamespace);
    expect(project.remains()).toEqual([]);
  });
}
