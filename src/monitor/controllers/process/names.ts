import type { DeepReadonly, KubeObject } from "../../../runtime/kube/index.ts";
import { matcherOf } from "../../language/index.ts";
import { domainOf, isOfKubernetes } from "../../profiles/index.ts";

// How the names of Leases, workloads, field managers and API groups show that they belong to one program.

/** Matches NAME or NAMESPACE/NAME. */
export function isNamed(pattern: string | undefined): (object: DeepReadonly<KubeObject>) => boolean {
  if (pattern === undefined) return () => false;
  const matches = matcherOf(pattern);
  return ({ metadata: { namespace, name } }) => matches(pattern.includes("/") ? `${namespace}/${name}` : name);
}

const ROLES = /operator|controller|manager|provider/;
/** Words that many programs have in their names, and the default names of clients and frameworks. */
const COMMON = new Set(
  `operator controller controllers manager provider server leader election lock lease system kube kubernetes k8s x io com org net dev sh
  go http client main app gotk kopf fabric8 okhttp openapi generator python node fetch unknown helm kubectl patch edit apply before first`.split(
    /\s+/,
  ),
);
/** A hash or a version. */
const GENERATED = /^(?:v?\d.*|(?=.*\d)[\da-f]{5,})$/;

/** The words of a name that tell one program from another. */
export function wordsOf(name: string): readonly string[] {
  const words = name.toLowerCase().split(/[^a-z\d]+/);
  return words.filter((word) => word !== "" && !COMMON.has(word) && !GENERATED.test(word));
}

/** What the objects of a type show of their controller. */
export interface Clues {
  readonly group: string;
  readonly kind: string;
  /** Of their status. */
  readonly manager: string | undefined;
}

/** Below this share of common words, two names are those of different programs. */
const MIN_LIKENESS = 0.34;

/**
 * Returns a function that rates how well the name of a workload or Lease fits a type: 0 for not at all. `leads` says that it takes part in
 * an election. A group or kind also names what a controller manages, such as a database, so it fits only a name that sounds like a controller.
 */
export function likenessTo({ group, kind, manager = "" }: Clues): (name: string, leads: boolean) => number {
  const ofManager = wordsOf(manager);
  const ofType = isOfKubernetes(group) ? [] : [wordsOf(group), wordsOf(domainOf(group)), [kind.toLowerCase()]];
  const all = [ofManager, ...ofType].flat();
  return (name, leads) => {
    if (name === manager && manager !== "manager") return 3;
    if (!all.some((word) => name.includes(word))) return 0;
    const words = new Set(wordsOf(name));
    const share = (others: readonly string[]): number => {
      const common = new Set(others.filter((word) => words.has(word))).size;
      const likeness = common / new Set([...words, ...others]).size;
      return likeness >= MIN_LIKENESS ? likeness : 0;
    };
    const byType = leads || ROLES.test(name) ? Math.max(0, ...ofType.map(share)) : 0;
    return share(ofManager) > 0 ? 1 + share(ofManager) + byType / 2 : byType;
  };
}

/** How many labels the name of a Lease such as `86f835c3.example.com` shares with a group. 0 unless they have the same domain. */
export function commonDomain(lease: string, group: string): number {
  if (isOfKubernetes(group) || !`.${lease}`.endsWith(`.${domainOf(group)}`)) return 0;
  const [a, b] = [lease.split(".").reverse(), group.split(".").reverse()];
  const differs = a.findIndex((label, index) => label !== b[index]);
  return differs < 0 ? a.length : differs;
}

/** The suffixes that Kubernetes generates have no vowels. */
const POD_NAME = /^(.+?)-(?:[^\W_aeiou]{1,10}-[^\W_aeiou]{5}|\d+)(?:$|[_-])/;

/** The Deployment or StatefulSet whose pod the holder of a Lease names. */
export function workloadNameIn(holder: string): string | undefined {
  return POD_NAME.exec(holder)?.[1];
}
