import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packedProduct } from "../../real/harness/packed-product.ts";
import { Machine, type Shell } from "./installation/machine.ts";
import { loadEntryPoints, loads } from "./installation/programs.ts";

const machine = new Machine();
afterAll(() => machine[Symbol.dispose]());

async function shellWith(version: string): Promise<Shell> {
  return machine.shell(packedProduct().project).withPath(await machine.installNode(version));
}

describe.each(["20.19.2", "22.19.0", "24.12.0"])("with Node %s", (version) => {
  let shell: Shell;

  beforeAll(async () => {
    shell = await shellWith(version);
  });

  test("the commands name the version that they need", async () => {
    const stderr = expect.stringMatching(`^error: Node ${version} .*npx -p node@26 stalewatch\n$`);
    expect(await shell.run("node", packedProduct().bin, "version")).toMatchObject({ code: 2, stdout: "", stderr });
  });

  test("every entry point names it too", async () => {
    const error = expect.stringMatching(`^UNSUPPORTED_NODE .*Node 26 .*${version}.*npx -p node@26`);
    expect(await loadEntryPoints(shell)).toEqual(loads.map(() => error));
  });
});

test("with the oldest Node 26, the demo runs and every entry point loads", async () => {
  const shell = await shellWith("26.0.0");
  expect(await shell.output("node", packedProduct().bin, "demo", "--for", "1s")).toContain("TerraformRun");
  expect(await loadEntryPoints(shell)).toEqual(loads.map(() => "loaded"));
});
