// What `stalewatch race` rejects before it starts a program. test/long/delays/race-command.test.ts has what needs real time.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { stringify } from "yaml";
import { main } from "../../../src/cli/index.ts";
import { readObjects, readTrialFiles } from "../../../src/race/local/index.ts";
import { memoryTerminal } from "../memory-terminal.ts";
import { SAVED_FORMS } from "../../file-forms.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { definitionOf, TASK } from "../../race/controllers.ts";
import { MANIFEST_FORMS, TEMPLATES } from "../../race/manifest-forms.ts";

const KUSTOMIZATION = "resources:\n- task.yaml\n";
let folder: string;

beforeEach(() => {
  folder = folderOf({});
  vi.stubEnv("KUBECONFIG", "/dev/null");
});

function write(name: string, content: string | Buffer): string {
  const path = join(folder, name);
  writeFileSync(path, content, { mode: 0o700 });
  return path;
}

async function race(args: readonly string[], env: Record<string, string> = {}): Promise<[number, string]> {
  const terminal = memoryTerminal(env);
  const code = await main(["race", ...args], { terminal, signal: new AbortController().signal });
  expect(terminal.stdout()).toBe("");
  return [code, terminal.stderr().replaceAll(`${folder}/`, "")];
}

async function read(paths: { typePaths?: string[]; samplePaths?: string[] }) {
  const notes: string[] = [];
  const files = await readTrialFiles({ typePaths: [], samplePaths: [], ...paths }, (note) => notes.push(note));
  return { ...files, notes: notes.map((note) => note.replaceAll(folder, "DIR")) };
}

async function readSamples(samplePaths: string[]) {
  return (await read({ samplePaths })).samples;
}

function raceWithAssets(): Promise<[number, string]> {
  return race(["--scenario", "true", "--", "manager"], { KUBEBUILDER_ASSETS: folder });
}

describe("the command line", () => {
  const scenario = ["--scenario", "true"];

  it.each([
    [scenario, "missing PROGRAM"],
    [[...scenario, "manager"], "missing PROGRAM"],
    [[...scenario, "stray", "--", "manager"], "an unexpected argument before --"],
    [["--", "manager"], "no scenario"],
    [[...scenario, "--delay", "0s", "--", "manager"], "above 0"],
    [[...scenario, "--install", "a.yaml", "--context", "kind", "--", "manager"], "--install would affect everyone"],
    [[...scenario, "--workload", "tasks", "--", "manager"], "add --install"],
    [[...scenario, "--context", "", "--", "manager"], "non-empty"],
    [[...scenario, "--", "manager", "--kubeconfig", "mine"], "the controller would not use the trial's kubeconfig"],
    [[...scenario, "--", "manager", "-kubeconfig=mine"], "the controller would not use the trial's kubeconfig"],
    [[...scenario, "--", "env", "KUBECONFIG=mine", "manager"], "the controller would not use the trial's kubeconfig"],
    [
      ["--scenario", "true;KUBECONFIG=mine kubectl", "--", "manager"],
      "the scenario would not use the trial's kubeconfig",
    ],
  ])("%j is wrong", async (args, message) => {
    expect(await race(args)).toEqual([2, expect.stringContaining(message)]);
  });

  it.each(["--kubeconfig={kubeconfig}", "--kubeconfig '{kubeconfig}'", '--kubeconfig "$KUBECONFIG"'])(
    "may have %s",
    async (words) => {
      const args = ["--apply", join(folder, "missing"), "--", "sh", "-c", `manager ${words}`];
      expect(await race(args)).toEqual([1, expect.stringContaining("cannot read missing")]);
    },
  );

  it("does not take the current context instead of an unknown one", async () => {
    const config = { "current-context": "mine", contexts: [{ name: "mine", context: { cluster: "none" } }] };
    vi.stubEnv("KUBECONFIG", write("kubeconfig", stringify(config)));
    expect(await race([...scenario, "--context", "kind", "--", "manager"])).toEqual([
      1,
      expect.stringMatching(/^error: .*context "kind"/),
    ]);
  });
});

describe("files", () => {
  it.each(SAVED_FORMS)("are read with %s", async (_, save) => {
    const path = write("all.yaml", save(`---\n${stringify(definitionOf("Task"))}---\n${stringify(TASK)}---\n`));
    expect(await readObjects(path, () => {})).toEqual([definitionOf("Task"), TASK]);
    expect((await read({ typePaths: [path, path] })).types).toEqual([definitionOf("Task")]);
  });

  it("of --apply have their CustomResourceDefinitions installed as types", async () => {
    write("a.yaml", stringify(definitionOf("Step")));
    const name = write("b.yaml", `${stringify(TASK)}---\n${stringify(definitionOf("Task"))}`);
    expect(await read({ samplePaths: [folder] })).toEqual({
      types: [definitionOf("Step"), definitionOf("Task")],
      samples: [{ name, objects: [TASK] }],
      notes: [],
    });
  });

  it.each(Object.entries(MANIFEST_FORMS))("may have %s", async (_, { text, objects }) => {
    expect(await readObjects(write("a.yaml", text), () => {})).toEqual(objects);
  });

  it("of a folder come in the order of their names, without those that are not manifests", async () => {
    write("b.json", JSON.stringify({ apiVersion: "v1", kind: "List", items: [TASK] }));
    write("a.YML", stringify(TASK));
    write("empty.yaml", "# nothing yet\n");
    for (const name of ["kustomization.yaml", "._a.yaml", "README.md"]) write(name, "resources: [a.YML, b.json]");
    expect(await readSamples([folder])).toEqual(
      ["a.YML", "b.json"].map((name) => ({ name: join(folder, name), objects: [TASK] })),
    );
  });

  it("may have a quoted value whose further lines are not indented, as for kubectl", async () => {
    const fields = ["data:", "  a: 'it''s", "  one: line'", "  script: |", "    b: 'stays", "    as: it is'", ""];
    const [sample] = await readSamples([write("a.yaml", stringify(TASK) + fields.join("\n"))]);
    expect(sample?.objects).toEqual([{ ...TASK, data: { a: "it's one: line", script: "b: 'stays\nas: it is'\n" } }]);
  });

  it("have the values that kubectl reads", async () => {
    const fields = "items: [0644, 644, '0644', yes, Off, 'no', ., 2026-01-02, 22:22, true]";
    const [sample] = await readSamples([write("a.yaml", `${stringify(TASK)}${fields}\n`)]);
    expect(sample?.objects).toEqual([
      { ...TASK, items: [420, 644, "0644", true, false, "no", ".", "2026-01-02", "22:22", true] },
    ]);
  });

  it("keep each digit of a large integer, except in a schema", async () => {
    const large = "spec: [9007199254740993, -9223372036854775808, 0x20000000000001]\n";
    const [object] = await readObjects(write("a.yaml", `apiVersion: v1\nkind: A\n${large}`), () => {});
    expect(JSON.stringify(object?.["spec"])).toBe("[9007199254740993,-9223372036854775808,9007199254740993]");
    const path = write("b.yaml", `${stringify(definitionOf("Task"))}maximum: 9223372036854775807\n`);
    expect(await readObjects(path, () => {})).toMatchObject([{ maximum: 2 ** 63 }]);
  });

  const patch = { ...definitionOf("Task"), spec: { conversion: { strategy: "Webhook" } } };

  describe("next to a kustomization", () => {
    const SKIPPING = "skipping a file that the kustomization does not list: ";
    const ADVICE = "in the kustomization of DIR. To use all of it, pass the output of kustomize build";

    beforeEach(() => void write("task.yaml", stringify(TASK)));

    it.each([
      ["workers: 2", "document 1 of DIR/old.yaml has no kind or apiVersion"],
      ["image: {{ .image }}", "DIR/old.yaml is a template, not a manifest"],
      [stringify(patch), "a CustomResourceDefinition in DIR/old.yaml lacks its name, group, kind, plural or versions"],
    ])("are skipped with %j, unless it lists them", async (content, problem) => {
      write("old.yaml", content);
      write("kustomization.yaml", KUSTOMIZATION);
      expect(await read({ samplePaths: [folder] })).toMatchObject({
        samples: [{ objects: [TASK] }],
        notes: [SKIPPING + problem],
      });
      write("kustomization.yaml", `${KUSTOMIZATION}- ./old.yaml\n`);
      await expect(readSamples([folder])).rejects.toThrow(problem.replace("DIR", folder));
    });

    it.each(["kustomization.yaml", "kustomization.yml", "Kustomization"])(
      "are marked if %s lacks them",
      async (name) => {
        write("old.yaml", stringify(TASK));
        write(name, KUSTOMIZATION);
        expect((await readSamples([folder])).map(({ isUnlisted }) => isUnlisted)).toEqual([true, undefined]);
      },
    );

    it("are all read if it is broken", async () => {
      write("kustomization.yaml", "resources: [");
      expect(await readSamples([folder])).toEqual([{ name: join(folder, "task.yaml"), objects: [TASK] }]);
    });

    it.each([
      ["kind: Kustomization\npatches:\n", []],
      [
        "- more\n- ../a.yaml\nnamePrefix: a-\n",
        [`ignoring namePrefix, the resource more, the resource ../a.yaml ${ADVICE}`],
      ],
    ])("get a note about what is ignored of %j", async (rest, notes) => {
      write("kustomization.yaml", KUSTOMIZATION + rest);
      expect(await read({ samplePaths: [folder] })).toMatchObject({ samples: [{ objects: [TASK] }], notes });
    });

    it("are those that it lists, if the folder has no manifest", async () => {
      folder = folderOf({
        "bases/tasks.yaml": stringify(definitionOf("Task")),
        "kustomization.yaml": "resources: [bases/tasks.yaml, 'https://example.test/a.yaml']",
        "kustomizeconfig.yaml": "nameReference: []",
      });
      expect(await read({ typePaths: [folder] })).toMatchObject({
        types: [definitionOf("Task")],
        notes: [expect.stringContaining(SKIPPING), `ignoring the resource https://example.test/a.yaml ${ADVICE}`],
      });
    });
  });

  it.each(TEMPLATES)("are refused as a template with %j", async (text) => {
    await expect(readSamples([write("a.yaml", text)])).rejects.toThrow(
      "a.yaml is a template, not a manifest: pass the",
    );
  });

  it.each([
    ["--apply", "a.yaml", "# {{ a }}\na: '{{ b }}'\nc: |\n  {{ d }}\ne: [", "a.yaml is neither YAML nor JSON"],
    ["--apply", "a.yaml", "", "--apply a.yaml has no objects"],
    ["--apply", "a.yaml", "password: [hunter2", "a.yaml is neither YAML nor JSON"],
    ["--apply", "a.yaml", "spec: *missing", "a.yaml is neither YAML nor JSON"],
    ["--apply", "a.yaml", `${stringify(TASK)}status: &a [*a]`, "a.yaml is neither YAML nor JSON"],
    ["--apply", "a.yaml", `${stringify(TASK)}---\nreplicas: 1`, "document 2 of a.yaml has no kind"],
    ["--apply", "a.yaml", "kind: List\nitems: [hunter2]", "document 1 of a.yaml has no kind"],
    ["--apply", "kustomization.yaml", KUSTOMIZATION, "the output of kustomize build"],
    ["--crd", "a.yaml", stringify(TASK), "--crd a.yaml has no CustomResourceDefinition"],
    ["--crd", "a.yaml", stringify(patch), "in a.yaml lacks its name, group, kind, plural or versions"],
  ])("%s %s with %j is rejected", async (flag, name, content, message) => {
    const [code, stderr] = await race([flag, write(name, content), "--scenario", "true", "--", "manager"]);
    expect([code, stderr]).toEqual([1, expect.stringContaining(message)]);
    expect(stderr).toMatch(/^error: .*\n$/);
    expect(stderr).not.toContain("hunter2");
  });

  it("names the file of a folder that cannot be read", async () => {
    mkdirSync(join(folder, "a.yaml"));
    expect(await race(["--apply", folder, "--", "manager"])).toEqual([
      1,
      expect.stringContaining("cannot read a.yaml: EISDIR"),
    ]);
  });
});

describe("KUBEBUILDER_ASSETS", () => {
  it.each([
    ["etcd", "kube-apiserver"],
    ["kube-apiserver", "etcd"],
  ])("with %s needs %s too", async (present, missing) => {
    write(present, "");
    expect(await raceWithAssets()).toEqual([
      1,
      expect.stringMatching(new RegExp(`^error: KUBEBUILDER_ASSETS: cannot run ${missing}: .*setup-envtest`)),
    ]);
  });

  it.each(["TEST_ASSET_ETCD", "TEST_ASSET_KUBE_APISERVER"])("gives way to %s", async (name) => {
    for (const program of ["etcd", "kube-apiserver"]) write(program, "");
    const env = { KUBEBUILDER_ASSETS: folder, [name]: join(folder, "other") };
    expect(await race(["--scenario", "true", "--", "manager"], env)).toEqual([
      1,
      expect.stringContaining("cannot run other:"),
    ]);
  });

  it.each([
    ["unknown flag", 1],
    ["bind: address already in use", 3],
  ])("with an etcd that says %s starts it %i times", async (problem, count) => {
    write("etcd", `#!/bin/sh\necho started >>"$0.starts"\necho "${problem}"\nexit 2\n`);
    write("kube-apiserver", "#!/bin/sh\nexec tail -f /dev/null\n");
    expect(await raceWithAssets()).toEqual([
      1,
      expect.stringContaining(`etcd exited with code 2, and logged: ${problem}`),
    ]);
    expect(readFileSync(join(folder, "etcd.starts"), "utf8")).toBe("started\n".repeat(count));
  });
});
