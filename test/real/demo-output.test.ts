import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it } from "vitest";
import { packedProduct } from "./harness/index.ts";

it("the demo shuts down if the reader of its output exits", async () => {
  const child = spawn(process.execPath, [packedProduct().bin, "demo"]);
  let errors = "";
  child.stderr.on("data", (chunk) => (errors += String(chunk)));
  child.stdout.once("data", () => child.stdout.destroy());
  const [code] = (await once(child, "exit")) as [number];
  expect({ code, errors }).toEqual({ code: 0, errors: "" });
});
