import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface Request {
  readonly user: string;
  readonly verb: "list" | "watch";
  readonly resource: string;
  readonly uri: string;
  readonly receivedAt: number;
}

/** The lists and watches of some users, from the API server's audit log. */
export class RequestLog implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "stalewatch-audit-"));

  constructor(users: readonly string[]) {
    const rules = [{ level: "Metadata", verbs: ["list", "watch"], users }];
    const policy = { apiVersion: "audit.k8s.io/v1", kind: "Policy", omitStages: ["RequestReceived"], rules };
    writeFileSync(join(this.#folder, "policy.json"), JSON.stringify(policy));
  }

  get apiServerFlags(): string[] {
    return [`--audit-policy-file=${this.#folder}/policy.json`, `--audit-log-path=${this.#folder}/audit.log`];
  }

  acceptedSince(startedAt: number): Request[] {
    return readFileSync(join(this.#folder, "audit.log"), "utf8")
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line))
      .filter(
        ({ verb, stage, responseStatus }) =>
          responseStatus?.code === 200 && (verb === "list" || stage === "ResponseStarted"),
      )
      .map(({ verb, user, objectRef, requestURI, requestReceivedTimestamp }) => ({
        user: user.username,
        verb,
        resource: objectRef.resource,
        uri: requestURI,
        receivedAt: Date.parse(requestReceivedTimestamp),
      }))
      .filter(({ receivedAt }) => receivedAt > startedAt);
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true });
  }
}
