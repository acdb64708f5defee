import { execFile } from "node:child_process";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { GUIDE, guideSteps } from "./guide.ts";
import { codeBlocks, documents, read, root } from "./markdown.ts";

/** Type-checks the files in a project that has stalewatch installed. Resolves with the compiler's errors. */
async function compile(files: ReadonlyMap<string, string>): Promise<string[]> {
  const project = await mkdtemp(join(tmpdir(), "stalewatch-docs-"));
  try {
    await mkdir(join(project, "node_modules"));
    await symlink(root, join(project, "node_modules/stalewatch"));
    const compilerOptions = {
      typeRoots: [join(root, "node_modules/@types")],
      declaration: false,
      isolatedDeclarations: false,
      noUnusedLocals: false,
    };
    const settings = { extends: join(root, "tsconfig.json"), compilerOptions, include: ["**/*.ts"] };
    await writeFile(join(project, "tsconfig.json"), JSON.stringify(settings));
    await writeFile(join(project, "package.json"), '{ "type": "module" }');
    for (const [name, text] of files) {
      await mkdir(join(project, dirname(name)), { recursive: true });
      await writeFile(join(project, name), text);
    }
    const output = await new Promise<string>((resolve) => {
      execFile(join(root, "node_modules/.bin/tsc"), ["--project", project], { cwd: project }, (_error, out) =>
        resolve(out),
      );
    });
    return output.split("\n").filter((line) => /^\S/.test(line));
  } finally {
    await rm(project, { recursive: true });
  }
}

test("the TypeScript examples in the docs compile, and would not if a method were missing", async () => {
  const examples = documents()
    .filter((document) => document !== GUIDE)
    .flatMap((document) => codeBlocks(read(document)))
    .filter(({ language }) => language === "ts")
    .map(({ text }) => text);
  const broken = examples.find((example) => example.includes("write.create("));
  const files = new Map([
    ...examples.map((text, nth): [string, string] => [`example-${nth}.ts`, text]),
    ...guideSteps().flatMap((step, nth) =>
      [...step.files].map(([name, text]): [string, string] => [`guide-${nth}/${name}`, text]),
    ),
    ["backup.ts", read("examples/backup/backup.ts")], // the how-tos import it
    ["broken.ts", broken?.replace("write.create(", "write.make(") ?? ""],
  ]);
  expect(await compile(files)).toEqual([
    expect.stringMatching(/^broken\.ts\(\d+,\d+\): error TS\d+: Property 'make' does not exist/),
  ]);
});
