import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { NODE_NAME, type NodeAccess } from "../../../real/harness/node/index.ts";

/** Offers a volume to one claim without a class. It belongs to root, as a new disk does. */
export async function offerVolume(node: NodeAccess, name: string): Promise<void> {
  const path = join(node.directory, `volume-${name}`);
  mkdirSync(path, { mode: 0o755 });
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: [NODE_NAME] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
  const spec = { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], local: { path }, nodeAffinity };
  await node.raw.post("/api/v1/persistentvolumes", { metadata: { name }, spec });
}
