import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A temporary folder that only the user can read. */
export class Scratch implements Disposable {
  readonly path: string = mkdtempSync(join(tmpdir(), "stalewatch-race-"));

  /** Returns the path of the file. */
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
    rmSync(this.path, { recursive: true, force: true, maxRetries: 3 });
  }
}
