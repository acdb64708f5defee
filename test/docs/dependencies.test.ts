import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { read } from "./markdown.ts";

const { dependencies } = JSON.parse(read("package.json")) as { dependencies: Record<string, string> };

test("SECURITY.md says what each direct dependency is for", () => {
  const [, section = ""] = read("SECURITY.md").split("## Dependencies");
  const listed = [...section.matchAll(/^\| (`.*?) \|/gm)].flatMap(([, cell = ""]) =>
    cell.replaceAll("`", "").split(", "),
  );
  expect(listed.toSorted()).toEqual(Object.keys(dependencies).toSorted());
});

test("the direct dependencies are the packages that the library imports", () => {
  const files = globSync("src/{library,testing}/**/*.ts", { exclude: ["**/browser/**", "**/bundle-page.ts"] }); // not in the package
  const imports = files.flatMap((file) => [
    ...read(file).matchAll(/(?:^import [^"\n]*|^\} from |import\()"((?:@[\w-]+\/)?[\w-]+)["/]/gm),
  ]);
  expect(new Set(imports.map(([, name]) => name))).toEqual(new Set(Object.keys(dependencies)));
});
