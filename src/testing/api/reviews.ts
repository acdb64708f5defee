import type { ApiPath } from "../../race/trial/index.ts";
import { methodNotAllowed } from "../errors.ts";
import { reviewShapes } from "../wire/shapes.ts";
import type { AccessAttributes } from "./access.ts";
import { readBody } from "./body.ts";
import type { Backend } from "./backend.ts";
import { reviewsOf, VERBS } from "./discovery.ts";
import type { ServerRequest } from "./request.ts";

interface ReviewSpec {
  token?: string;
  user?: string;
  namespace?: string;
  resourceAttributes?: Partial<AccessAttributes>;
  nonResourceAttributes?: { verb?: string; path?: string };
}

/** Responds to a review of a token, of an access or of the rules of the user. Returns undefined for other paths. */
export function review(backend: Backend, request: ServerRequest, path: ApiPath, user: string): object | undefined {
  const { group, resource } = path;
  const kind = reviewsOf(group, path.version).find(({ name }) => name === resource)?.kind;
  if (!kind) return undefined;
  if (request.method !== "POST" || path.name !== undefined) throw methodNotAllowed();
  // By default, RBAC allows every user to review their own access.
  if (!kind.startsWith("Self")) backend.access.check({ verb: "create", group, resource, user });
  const body = readBody(request, reviewShapes[kind], (problem) => `invalid ${kind}: ${problem}`) as
    | { spec?: ReviewSpec }
    | undefined;
  const spec = body?.spec ?? {};
  return { kind, apiVersion: `${path.group}/v1`, metadata: {}, spec, status: statusOf(backend, kind, spec, user) };
}

function statusOf(backend: Backend, kind: string, spec: ReviewSpec, user: string): object {
  if (kind === "TokenReview") return authenticated(backend, spec);
  return kind === "SelfSubjectRulesReview" ? rulesOf(backend, spec, user) : allowed(backend, spec, spec.user ?? user);
}

/** Access is a list of denials, so the rules name each served type. */
function rulesOf({ access, resources }: Backend, { namespace }: ReviewSpec, user: string): object {
  const resourceRules = [...resources.all()].flatMap(({ group, plural: resource }) => {
    const verbs = VERBS.filter((verb) => access.allows({ verb, group, resource, namespace, user }));
    return verbs.length > 0 ? { verbs, apiGroups: [group], resources: [resource] } : [];
  });
  return { resourceRules, nonResourceRules: [], incomplete: false };
}

function authenticated({ users }: Backend, { token = "" }: ReviewSpec): object {
  const username = users.get(token);
  if (username === undefined) return { user: {}, error: "invalid bearer token" };
  return { authenticated: true, user: { username, groups: ["system:authenticated"] } };
}

function allowed({ access }: Backend, spec: ReviewSpec, user: string): object {
  const { resourceAttributes: attributes, nonResourceAttributes: other } = spec;
  const attempt = attributes
    ? { ...attributes, group: attributes.group ?? "", verb: attributes.verb ?? "" }
    : { verb: other?.verb ?? "", nonResourcePath: other?.path ?? "" };
  return { allowed: access.allows({ ...attempt, user }) };
}
