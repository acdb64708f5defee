// Simulates the controllers that give each namespace the ServiceAccount `default` and the ConfigMap `kube-root-ca.crt`.
import { type Json, recordsIn, type Transport } from "../../../library/base/index.ts";
import { readBody } from "../../../library/kube/index.ts";
import { type Api, fieldsAt, isObject, jsonIn, MAX_BODY_BYTES } from "../cluster/api.ts";
import type { MirrorEntry } from "../cluster/mirror.ts";
import { type ApiPath, parsePath, pathOf, typeName } from "../cluster/paths.ts";
import { bodyOf } from "../cluster/streams.ts";

/**
 * It has signed nothing, and its key was not kept. Each run gets the same, because programs copy it into their objects.
 */
const ROOT_CA = `-----BEGIN CERTIFICATE-----
MIIBjDCCATGgAwIBAgIUdRM0VXt/z7zZrQranSbGgJj4V3AwCgYIKoZIzj0EAwIw
GjEYMBYGA1UEAwwPc3RhbGV3YXRjaC1yYWNlMCAXDTI3MDEwMTA0MjEzOVoYDzIx
MjYxMjA4MDQyMTM5WjAaMRgwFgYDVQQDDA9zdGFsZXdhdGNoLXJhY2UwWTATBgcq
hkjOPQIBBggqhkjOPQMBBwNCAATNlDn3GTkolVfsmJuwh9T4oOlAkvCjhAysE2V3
bxQAifRPuZ6XB9KnBrh7n7krIDDwC35ZQ3wsaHXEAjP4EOuBo1MwUTAdBgNVHQ4E
FgQUOphYmBEOToU670xh/qWIqZVb3NowHwYDVR0jBBgwFoAUOphYmBEOToU670xh
/qWIqZVb3NowDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNJADBGAiEA42eM
WrAoi5L8F8AnQt11Iq5k1sa71sR70WeVFD4bt68CIQCL0+rk+d4qAInFdjSzbQ9x
mPbWDhldwA0X6h6/ZYbq3Q==
-----END CERTIFICATE-----
`;

const MARK = "simulation.stalewatch.dev/default";

/** By their resource type. */
const DEFAULTS: Readonly<Record<string, Json & { readonly name: string }>> = {
  serviceaccounts: { name: "default" },
  configmaps: { name: "kube-root-ca.crt", data: { "ca.crt": ROOT_CA } },
};

export function isNamespaceDefault({ type, object }: MirrorEntry): boolean {
  return DEFAULTS[typeName(type)]?.name === object.metadata.name;
}

/** Gives the namespaces that exist their default objects. */
export async function addNamespaceDefaults(api: Api): Promise<void> {
  const namespaces = recordsIn((await api.require("GET", "/api/v1/namespaces"))["items"]).filter(isObject);
  await Promise.all(namespaces.map(({ metadata }) => addDefaults(api, metadata.name)));
}

/**
 * Returns a transport on which a new namespace has its default objects before its creator gets the response, so that no
 * run is without them by chance. A client that creates such an object, as setups for envtest do, replaces the simulated one.
 */
export function withNamespaceDefaults(api: Api): Transport {
  const { transport } = api;
  return {
    async exchange(request) {
      const response = await transport.exchange(request);
      const path = parsePath(request.path);
      if (!path || path.query.has("dryRun")) return response;
      const isNewNamespace = response.status === 201 && typeName(path) === "namespaces";
      const isTaken = response.status === 409 && request.method === "POST" && Object.hasOwn(DEFAULTS, typeName(path));
      if (!isNewNamespace && !isTaken) return response;
      const bytes = await readBody(response.body, MAX_BODY_BYTES);
      const result = jsonIn(bytes);
      if (isNewNamespace && isObject(result)) await addDefaults(api, result.metadata.name);
      if (isTaken && (await removeDefault(api, path, fieldsAt(result, "details")["name"])))
        return await transport.exchange(request);
      return { ...response, body: bodyOf(bytes) };
    },
    close: () => transport.close(),
  };
}

/** A webhook or a quota may refuse them, as in any cluster. */
async function addDefaults(api: Api, namespace: string): Promise<void> {
  for (const [resource, { name, ...content }] of Object.entries(DEFAULTS)) {
    const object = { metadata: { name, annotations: { [MARK]: "true" } }, ...content };
    await api.send("POST", pathOf({ group: "", version: "v1", resource }, namespace), object);
  }
}

/** Deletes the object if the simulation has created it, and returns whether it has. */
async function removeDefault(api: Api, type: ApiPath, name: unknown): Promise<boolean> {
  if (name !== DEFAULTS[typeName(type)]?.name) return false;
  const path = pathOf(type, type.namespace, String(name));
  const { body } = await api.send("GET", path);
  if (!isObject(body) || body.metadata.annotations?.[MARK] === undefined) return false;
  await api.send("DELETE", path, { preconditions: { uid: body.metadata.uid } });
  return true;
}
