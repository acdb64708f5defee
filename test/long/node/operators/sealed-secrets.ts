import { createCipheriv, publicEncrypt, randomBytes } from "node:crypto";
import { helm, objectsOf } from "../../../real/chart/tools.ts";
import type { Json } from "../../../real/harness/index.ts";
import type { NodeAccess } from "../../../real/harness/node/index.ts";
import { apply, selfSigned } from "../../../real/node/operators/manifests.ts";
import { type Condition, generationOf, type Operator } from "../../../real/node/operators/operator.ts";
import { Workload } from "../../../real/node/operators/workload.ts";
import { pushProgram, shipped } from "./programs.ts";

const NAME = "sealed-secrets";
const OBJECT_NAMESPACE = "billing";
const TYPE = "sealedsecrets.bitnami.com";
const OBJECTS = `/apis/bitnami.com/v1alpha1/namespaces/${OBJECT_NAMESPACE}/sealedsecrets`;
const CHANGED = ["database", "mail"];
const LARGE_SECRETS = 12;

export const sealedSecrets: Operator = {
  name: NAME,
  namespace: NAME,
  deployment: NAME,
  objectNamespace: OBJECT_NAMESPACE,
  types: [TYPE],
  badObjects: [`${TYPE}/renamed`],
  neededPermission: { role: "secrets-unsealer", group: "", resource: "secrets", verbs: ["update"] },
  watchedCrd: TYPE,
  tooLittleMemory: "12Mi",
  electsLeader: false,

  async install(node) {
    const labels = { "sealedsecrets.bitnami.com/sealed-secrets-key": "active" };
    const { certificate, secret } = await selfSigned(node, NAME, { namespace: NAME, name: "first-key", labels });
    const chart = await helm("template", NAME, shipped("sealed-secrets.manifests"), "-n", NAME, "--include-crds");
    await pushProgram(node, NAME, "bin/controller");
    const workload = await Workload.start(node, sealedSecrets, [secret as Json, ...objectsOf(chart)]);

    const specFor = (name: string): object => ({ encryptedData: { password: sealPassword(certificate, name) } });
    const sealedSecret = (name: string, sealedFor = name): object => ({
      apiVersion: "bitnami.com/v1alpha1",
      kind: "SealedSecret",
      metadata: { namespace: OBJECT_NAMESPACE, name },
      spec: specFor(sealedFor),
    });
    const createObjects = (): Promise<void> =>
      apply(node, [...[...CHANGED, "payments"].map((name) => sealedSecret(name)), sealedSecret("renamed", "original")]);
    await createObjects();
    await createLargeSecrets(node);
    return {
      workload,
      createObjects,
      async change() {
        for (const name of CHANGED) await node.raw.patch(`${OBJECTS}/${name}`, { spec: specFor(name) });
      },
      async reconciled() {
        return (await Promise.all(CHANGED.map((name) => node.raw.get(`${OBJECTS}/${name}`)))).every(isSynced);
      },
    };
  },
};

/** It caches all Secrets before it works. Without these, it would reconcile shortly before each OOM kill. */
async function createLargeSecrets(node: NodeAccess): Promise<void> {
  for (let index = 0; index < LARGE_SECRETS; index += 1) {
    const secret = { metadata: { name: `archive-${index}` }, stringData: { content: "x".repeat(1_000_000) } };
    await node.raw.post(`/api/v1/namespaces/${OBJECT_NAMESPACE}/secrets`, secret);
  }
}

function isSynced(object: Json): boolean {
  const conditions: Condition[] = object["status"]?.conditions ?? [];
  return object["status"]?.observedGeneration === generationOf(object) && conditions[0]?.status === "True";
}

/** Returns a random password in the format of kubeseal. Only a SealedSecret of this name can open it. */
function sealPassword(certificate: string, name: string): string {
  const key = randomBytes(32);
  const oaepLabel = Buffer.from(`${OBJECT_NAMESPACE}/${name}`);
  const sealedKey = publicEncrypt({ key: certificate, oaepHash: "sha256", oaepLabel }, key);
  const length = Buffer.alloc(2);
  length.writeUInt16BE(sealedKey.length);
  const cipher = createCipheriv("aes-256-gcm", key, Buffer.alloc(12));
  const password = [cipher.update(randomBytes(16)), cipher.final(), cipher.getAuthTag()];
  return Buffer.concat([length, sealedKey, ...password]).toString("base64");
}
