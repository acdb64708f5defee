import { existsSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { run } from "../chart/tools.ts";
import { requireTool } from "../harness/index.ts";
import type { JobDraft } from "./node-namespace.ts";

/** Each hundredth line is an error that the program survives. */
const NOISE = `awk 'BEGIN { for (i = 1; i <= 10000; i++) print (i % 100 == 50 ? "ERROR row " i ": invalid date" : "INFO row " i) }' >&2`;

const GO = `package main

func load(rows map[string]int) { rows["total"] = 1 }

func main() { load(nil) }
`;

const PYTHON = `
import os
try:
    os.environ["DATABASE_URL"]
except KeyError as error:
    raise RuntimeError("no database is configured") from error
`;

/** Programs of this machine that fail in their usual way, and the line that says why. */
export const PROGRAMS: Readonly<Record<string, { readonly command: string; readonly line: string }>> = {
  python: { command: `/usr/bin/python3 -c '${PYTHON}'`, line: "RuntimeError: no database is configured" },
  go: { command: "/programs/panics", line: "panic: assignment to entry in nil map" },
  node: {
    command: `/node/node -e 'fs.readFileSync("/etc/shop.json")'`,
    line: "Error: ENOENT: no such file or directory, open '/etc/shop.json'",
  },
  perl: {
    command: `/usr/bin/perl -e 'open(my $file, "<", "/data/in.csv") or die "in.csv: $!"'`,
    line: "in.csv: No such file or directory at -e line 1.",
  },
  shell: { command: "sh -ec 'pg_dump shop; echo done'", line: "sh: pg_dump: not found" },
};

export interface Programs {
  readonly jobOf: (command: string) => JobDraft;
  /** Lets them fail. Call it when their noise is in the log: a busy containerd loses what it has not read soon after an exit. */
  readonly release: () => void;
}

export async function buildPrograms(directory: string): Promise<Programs> {
  const folder = join(directory, "programs");
  mkdirSync(folder);
  writeFileSync(join(folder, "panics.go"), GO);
  await run(requireTool("go"), "build", "-o", join(folder, "panics"), join(folder, "panics.go"));
  const folders = {
    "/programs": folder,
    "/node": dirname(process.execPath),
    "/usr": "/usr",
    "/lib": "/lib",
    "/lib64": "/lib64",
  };
  const mounts = Object.entries(folders).filter(([, path]) => existsSync(path));
  const volumes = mounts.map(([, path], index) => ({ name: `v${index}`, hostPath: { path: realpathSync(path) } }));
  const volumeMounts = mounts.map(([mountPath], index) => ({ name: `v${index}`, mountPath, readOnly: true }));
  const jobOf = (command: string): JobDraft => ({
    script: `${NOISE}; until [ -e /programs/continue ]; do sleep 0.2; done; ${command}`,
    main: { volumeMounts },
    pod: { volumes },
    spec: { backoffLimit: 0 },
  });
  return { jobOf, release: () => writeFileSync(join(folder, "continue"), "") };
}
