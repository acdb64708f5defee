// Collects the values of every Secret that's written to or read from a run's cluster, so that we can mask them.
//
// Suppose that an operator generates a password, stores it in a Secret, and logs it by accident. We see the value on
// its way to and from the API server, and secret-values.ts hides it in the log that the report quotes.
import { type Json, parseJson, recordsIn, type Transport } from "../../library/base/index.ts";
import {
  EventReader,
  fieldsAt,
  inJson,
  isWatch,
  jsonIn,
  parsePath,
  type TrialSetup,
  typeName,
} from "../trial/index.ts";
import type { SecretValues } from "./secret-values.ts";

/** Returns a setup whose runs add to `secrets`, and whose program and scenario have them masked in their output. */
export function keepingSecrets(setup: TrialSetup, secrets: SecretValues): TrialSetup {
  const { openCluster, startProgram, startScenario } = setup;
  const mask = (text: string): string => secrets.mask(text);
  return {
    ...setup,
    async openCluster() {
      const cluster = await openCluster();
      return { ...cluster, transport: collectingSecrets(cluster.transport, secrets) };
    },
    startProgram(access, direct) {
      direct.mirror.onChange(({ type, object }) => secrets.addNames(typeName(type), object.metadata));
      return startProgram({ ...access, mask }, direct);
    },
    startScenario: startScenario && ((access) => startScenario({ ...access, mask })),
  };
}

/** Also reads request bodies, because a rejection may quote a value that was never stored. */
function collectingSecrets(upstream: Transport, secrets: SecretValues): Transport {
  return {
    async exchange(request) {
      const path = parsePath(request.path);
      if (path?.group !== "" || path.resource !== "secrets") return await upstream.exchange(request);
      const sent = recordsIn([parseJson(Buffer.from(request.body ?? "").toString())].flat());
      for (const object of sent) addSecretValues("op" in object ? patchedFields(object) : object, secrets);
      const response = await upstream.exchange(inJson(request));
      return { ...response, body: (isWatch(path) ? readEvents : readResponse)(response.body, secrets) };
    },
    close: () => upstream.close(),
  };
}

async function* readEvents(body: AsyncIterable<Uint8Array>, secrets: SecretValues): AsyncIterable<Uint8Array> {
  const reader = new EventReader();
  for await (const chunk of body) {
    for (const event of reader.read(chunk)) addSecretValues(fieldsAt(event, "object"), secrets);
    yield chunk;
  }
}

async function* readResponse(body: AsyncIterable<Uint8Array>, secrets: SecretValues): AsyncIterable<Uint8Array> {
  const chunks: Buffer[] = [];
  for await (const chunk of body) {
    chunks.push(Buffer.from(chunk));
    yield chunk;
  }
  const response = jsonIn(Buffer.concat(chunks));
  for (const object of [response, ...recordsIn(response["items"])]) addSecretValues(object, secrets);
}

/** Returns the part of a Secret that an operation of a JSON patch writes. */
function patchedFields({ path, value }: Json): Json {
  const [, field = "", key] = String(path).split("/");
  return { [field]: key === undefined ? value : { [key]: value } };
}

export function addSecretValues(secret: Json, secrets: SecretValues): void {
  for (const value of textsAt(secret, "stringData")) secrets.add(Buffer.from(value));
  for (const value of textsAt(secret, "data")) {
    const decoded = Buffer.from(value, "base64");
    // The author may have forgotten to base64-encode the value.
    const isEncoded = decoded.toString("base64") === value.replaceAll(/\s/g, "");
    secrets.add(isEncoded ? decoded : Buffer.from(value));
  }
}

/** Includes values that aren't strings, because the API server quotes those when it rejects them. */
function textsAt(secret: Json, field: string): readonly string[] {
  return Object.values(fieldsAt(secret, field)).flatMap((value) => {
    if (value === null) return [];
    return typeof value === "string" ? value : JSON.stringify(value);
  });
}
