import { chmodSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REMOVE_FOLDER, startWatchdog } from "./watchdog.ts";

/** A temporary folder that only the user can read. It is removed on disposal, or when this process ends, even by SIGKILL. */
export class Scratch implements Disposable {
  readonly path: string = mkdtempSync(join(tmpdir(), "stalewatch-race-"));
  readonly #watchdog: Disposable = startWatchdog(REMOVE_FOLDER, this.path);

  constructor() {
    process.on("exit", this.#remove);
  }

  /** Writes a file that only the user can read, and returns its path. */
  write(name: string, content: string): string {
    const path = join(this.path, name);
    writeFileSync(path, content, { mode: 0o600 });
    return path;
  }

  writeKubeconfig(server: string, certificate: string, token: string, namespace: string): string {
    const name = "stalewatch-race";
    const cluster = { server, "certificate-authority-data": Buffer.from(certificate).toString("base64") };
    const config = {
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name, cluster }],
      users: [{ name, user: { token } }],
      contexts: [{ name, context: { cluster: name, user: name, namespace } }],
      "current-context": name,
    };
    return this.write("kubeconfig", JSON.stringify(config, undefined, 2));
  }

  [Symbol.dispose](): void {
    process.off("exit", this.#remove);
    this.#remove();
  }

  readonly #remove = (): void => {
    const options = { recursive: true, force: true, maxRetries: 3 };
    try {
      rmSync(this.path, options);
    } catch {
      // Go writes its modules to read-only folders in the home folder.
      allowWrites(this.path);
      rmSync(this.path, options);
    }
    this.#watchdog[Symbol.dispose]();
  };
}

function allowWrites(folder: string): void {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory()) allowWrites(join(folder, entry.name));
  }
}
