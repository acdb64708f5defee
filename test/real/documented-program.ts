import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { Daemon, freePort } from "./harness/index.ts";

interface Program {
  readonly folder: string;
  readonly file: string;
  readonly text: string;
  /** More options of its Manager. */
  readonly options: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Starts a program and waits until it is ready. Only its ports differ, because other processes may use the default ones. */
export async function startProgram({
  folder,
  file,
  text,
  options,
  env,
}: Program): Promise<{ program: Daemon; metrics: string }> {
  const [metrics, health] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const addresses = `metricsBindAddress: "${metrics}", healthProbeBindAddress: "${health}"`;
  const changed = text.replace("new Manager({", `new Manager({ ${addresses}, ${options},`);
  expect(changed).not.toBe(text);
  await writeFile(join(folder, file), changed);
  const program = new Daemon({
    name: "controller",
    command: process.execPath,
    args: [file],
    directory: folder,
    env,
  });
  await program.whenReady(async () => (await fetch(`http://${health}/readyz`)).ok);
  return { program, metrics };
}
