// Usage: node installed-program.ts COLOR_FILE CERTIFICATE_FOLDER. Its webhooks convert Tasks and give them a color, which names their Job.
// With REGISTERS, it creates the configuration in that variable itself, and exits to be started again.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, request as send } from "node:https";
import { json } from "node:stream/consumers";
import { resources, stopOnSignals } from "stalewatch";
import { JOB_SPEC, managerOf, type Reconcile } from "./controllers.ts";

const [colorFile = "", folder] = process.argv.slice(2);
const patch = [{ op: "add", path: "/metadata/labels", value: { color: readFileSync(colorFile, "utf8") } }];
const pair = { cert: readFileSync(`${folder}/tls.crt`), key: readFileSync(`${folder}/tls.key`) };

if (process.env["REGISTERS"]) {
  const { clusters, users } = JSON.parse(readFileSync(process.env["KUBECONFIG"] ?? "", "utf8"));
  const [{ cluster }] = clusters;
  const configuration = JSON.parse(process.env["REGISTERS"]);
  configuration.webhooks[0].clientConfig.caBundle = pair.cert.toString("base64");
  const headers = { authorization: `Bearer ${users[0].user.token}`, "content-type": "application/json" };
  const url = `${cluster.server}/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations`;
  const options = { method: "POST", headers, ca: atob(cluster["certificate-authority-data"]) };
  const [response] = await once(send(url, options).end(JSON.stringify(configuration)), "response");
  if (response.resume().statusCode === 201) process.exit(0);
}

interface Review {
  readonly request: { readonly uid: string; readonly objects?: object[]; readonly desiredAPIVersion?: string };
}

function respond({ request, ...review }: Review): object {
  const convertedObjects = request.objects?.map((object) => ({ ...object, apiVersion: request.desiredAPIVersion }));
  const response = convertedObjects
    ? { convertedObjects, result: { status: "Success" } }
    : { allowed: true, patchType: "JSONPatch", patch: btoa(JSON.stringify(patch)) };
  if (convertedObjects) console.log(`converted to ${request.desiredAPIVersion}`);
  return { ...review, response: { uid: request.uid, ...response } };
}

let hasDroppedCall = false;

createServer(pair, (incoming, outgoing) => {
  // To the API server, this looks like an idle connection that is closed just as it is used again.
  if (!hasDroppedCall && !incoming.url?.startsWith("/convert")) {
    hasDroppedCall = true;
    incoming.socket.destroy();
    return;
  }
  outgoing.setHeader("content-type", "application/json");
  void json(incoming).then((review) => outgoing.end(JSON.stringify(respond(review as Review))));
}).listen(Number(process.env["WEBHOOK_PORT"]), "127.0.0.1");

const reconcile: Reconcile = async ({ object, cached, write }) => {
  if (cached(resources.jobs).ownedBy(object).length > 0) return;
  await write.create(resources.jobs, {
    metadata: { name: object.metadata.labels?.["color"] ?? "none" },
    spec: JOB_SPEC,
  });
};
const addresses = { metricsBindAddress: "0", healthProbeBindAddress: "0" };
await managerOf(reconcile, true, addresses).run({ signal: stopOnSignals() });
