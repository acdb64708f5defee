// Finds the workload that runs a resource type's controller. Kubernetes doesn't record that anywhere, so we infer it
// from RBAC, Leases, field managers, Events and names.
//
// Suppose that one ServiceAccount may write the status of Widgets, and two Deployments use it: the operator and its
// webhook. The RBAC rule leaves those two candidates, and a later rule notices that only one of them holds a Lease. In
// general, the rules apply from strongest to weakest, and each narrows down the remaining candidates until they all
// have the same name. A rule that matches none of them is skipped.
import { type DeepReadonly, isOfKubernetes, type Lease } from "../../library/kube/index.ts";
import { domainOf, type ServedApiType } from "../../cluster/profiles/index.ts";
import {
  lacksAllStatusRights,
  lacksStatusRight,
  linkKey,
  type RbacLinks,
  pluralOf,
} from "../../cluster/sources/index.ts";
import type { Election } from "./elections.ts";
import { hasPart, namedAfter, type NameTest, parseLeaseName, spellsGroup, spellsKind, distinctWords } from "./names.ts";
import { accountOf } from "./proof.ts";
import type { AppsWorkload, Workloads } from "./workloads.ts";

/** What the objects of a type show of their controller. */
export interface ControllerClues {
  readonly type: ServedApiType;
  /** The name of the controller, if a profile has one. */
  readonly controller: string | undefined;
  /** The field manager of their status. */
  readonly manager: string | undefined;
  /** The sources of their Events. Called only if stronger evidence does not decide. */
  readonly reporters: () => readonly string[];
}

export interface WorkloadLink {
  /** The workloads that were found. Several are instances of one program. Empty if nothing decides. */
  readonly workloads: readonly AppsWorkload[];
  /** Why they were chosen. Each reason completes a sentence that starts with "it". */
  readonly reasons: readonly string[];
  readonly isGuess: boolean;
  /** Whether roles alone narrowed it down to one ServiceAccount, without help from an Event or a Lease. */
  readonly isByRole: boolean;
  /** The workloads that remain if nothing decides. */
  readonly candidates: readonly AppsWorkload[];
}

export interface LinkSources {
  readonly workloads: Workloads;
  readonly elections: readonly Election[];
  readonly links: RbacLinks;
  /** Several operators share this domain, so a name that spells it says nothing about a type. */
  readonly isSharedDomain: (domain: string) => boolean;
}

interface WorkloadRule {
  readonly reason: string;
  /** Replaces `reason` if the workload has lost the permission. */
  readonly reasonIfRevoked?: string;
  readonly isGuess?: boolean;
  readonly isRole?: boolean;
  /** Returns the workloads that fit. `candidates` is empty until a rule has matched. */
  readonly workloads?: (candidates: readonly AppsWorkload[]) => readonly AppsWorkload[];
  /** If this accepts a Lease's name, the workload that holds the Lease fits too. */
  readonly isLease?: (name: string) => boolean;
}

function mayWrite(what: string): Pick<WorkloadRule, "reason" | "reasonIfRevoked"> {
  return { reason: `is allowed to write ${what}`, reasonIfRevoked: `was allowed to write ${what}` };
}

export function findWorkload(clues: ControllerClues, sources: LinkSources): WorkloadLink {
  let candidates: readonly AppsWorkload[] = [];
  let isByRole = false;
  const used: WorkloadRule[] = [];
  for (const evidence of listRules(clues, sources)) {
    const fits = applyRule(evidence, candidates, clues.type, sources);
    if (fits.length === 0 || fits.length === candidates.length) continue;
    candidates = fits;
    used.push(evidence);
    if (evidence.isRole && shareAccount(fits)) isByRole = true;
    if (new Set(fits.map(({ object }) => object.metadata.name)).size > 1) continue;
    const isGuess = used.some((one) => one.isGuess);
    const { revoked = [] } = sources.links.types[linkKey(clues.type)] ?? {};
    const isRevoked = fits.every((workload) => revoked.includes(accountOf(workload) ?? ""));
    const reasons = used.map(({ reason, reasonIfRevoked = reason }) => (isRevoked ? reasonIfRevoked : reason));
    return { workloads: fits, reasons, isGuess, isByRole, candidates: [] };
  }
  return { workloads: [], reasons: [], isGuess: false, isByRole: false, candidates };
}

/** Returns the Leases whose names fit the type, for a program whose workload is not known, or whose Lease has no holder. */
export function leasesOf(
  clues: ControllerClues,
  sources: LinkSources,
  among: readonly DeepReadonly<Lease>[],
): readonly DeepReadonly<Lease>[] {
  for (const { isLease } of among.length > 0 ? listRules(clues, sources) : []) {
    const fits = isLease ? among.filter(({ metadata }) => isLease(metadata.name)) : [];
    if (fits.length > 0) return fits;
  }
  return [];
}

function applyRule(
  evidence: WorkloadRule,
  candidates: readonly AppsWorkload[],
  type: ServedApiType,
  { elections }: LinkSources,
): readonly AppsWorkload[] {
  const { workloads, isLease } = evidence;
  const holders = elections.flatMap(({ lease, workload }) =>
    workload && isLease?.(lease.metadata.name) ? workload : [],
  );
  const fits = [...new Set([...(workloads?.(candidates) ?? []), ...holders])].filter(
    (workload) => mayBeController(workload, type) && (candidates.length === 0 || candidates.includes(workload)),
  );
  const existing = fits.filter(({ isDeleted }) => !isDeleted);
  return existing.length > 0 ? existing : fits;
}

/** Whether a workload can be the type's controller: it is not Stalewatch, and no object of the type owns it. */
export function mayBeController({ object }: AppsWorkload, type: ServedApiType): boolean {
  return !object.workload?.isStalewatch && object.workload?.owner?.type !== linkKey(type);
}

/** Returns the rules, the strongest first. */
function listRules(clues: ControllerClues, sources: LinkSources): readonly WorkloadRule[] {
  const { type, controller = "", manager = "", reporters } = clues;
  const { workloads, elections, links } = sources;
  const { byName = [], byGroup = [], releases = [], lacksSubresource } = links.types[linkKey(type)] ?? {};
  const withAccounts = (accounts: readonly string[]): readonly AppsWorkload[] =>
    accounts.flatMap((account) => workloads.withAccount(account));
  const managerReason = `is named after their field manager ${manager}`;
  const isExact = distinctWords(manager).length > 0 || manager.startsWith("kube-");
  const byManager = [
    {
      reason: managerReason,
      workloads: () => (isExact ? workloads.called(manager) : []),
      isLease: (name: string) => isExact && name === manager,
    },
    byNames(managerReason, namedAfter(manager), workloads),
    byNames(managerReason, hasPart(manager), workloads),
  ];
  if (isOfKubernetes(type.group)) return byManager;
  const byProfile = byNames("is named after the controller in their profile", namedAfter(controller), workloads);
  return [
    {
      // Another program may have a more exact role that it never uses.
      ...mayWrite(`their status, and ${managerReason}`),
      isRole: true,
      workloads() {
        const writers = withAccounts([...byName, ...byGroup, ...links.admins]);
        return workloads.fitting(namedAfter(manager)).filter((workload) => writers.includes(workload));
      },
    },
    {
      reason: `${managerReason}, and holds a Lease`,
      workloads: (left) =>
        left.length > 0 ? [] : findFormerWriters(withAccounts([...byName, ...byGroup]), clues, sources),
    },
    {
      ...mayWrite(`${lacksSubresource ? "" : "the status of "}${pluralOf(type)}`),
      isRole: true,
      workloads: () => withAccounts(byName),
    },
    {
      ...mayWrite(`each status in ${type.group}`),
      isRole: true,
      workloads: (left) => (left.length > 0 ? [] : withAccounts(byGroup)),
    },
    {
      reason: `is allowed to update the finalizers of ${pluralOf(type)}`,
      isRole: true,
      workloads(left) {
        const isOpen = left.length + byName.length + byGroup.length === 0 && distinctWords(manager).length === 0;
        // The controller of their children needs this permission too, and their own may have a role for everything.
        const mayBeAdmin = elections.some(({ workload }) => links.admins.includes(accountOf(workload) ?? ""));
        return isOpen && !mayBeAdmin ? withAccounts(links.statusRights?.types[linkKey(type)]?.finalizers ?? []) : [];
      },
    },
    {
      reason: `holds a Lease named after ${type.group}`,
      isLease: (name) => name === type.group || domainOfLease(name) === type.group,
    },
    ...byManager,
    {
      reason: "reports their Events",
      workloads: () => reporters().flatMap((name) => workloads.fitting(namedAfter(name))),
    },
    ...releases.map((release) => ({
      reason: `is in the ${release}, like their CRD`,
      workloads: () => workloads.inRelease(release),
    })),
    {
      reason: "is the only workload with its ServiceAccount that holds a Lease",
      workloads: (left) =>
        shareAccount(left) ? left.filter((one) => elections.some(({ workload }) => workload === one)) : [],
    },
    ...[byProfile, ...listGuesses(type, sources)].map((guess) => ({ ...guess, isGuess: true })),
  ];
}

/**
 * Finds programs that wrote the status but have since lost that permission, while `writers` in their namespace still
 * have it. Going by the roles alone would pick one of those writers.
 */
function findFormerWriters(
  writers: readonly AppsWorkload[],
  { type, manager = "" }: ControllerClues,
  { workloads, elections, links }: LinkSources,
): readonly AppsWorkload[] {
  const words = distinctWords(manager);
  const mayShareBinary = ({ object }: AppsWorkload): boolean =>
    words.every((word) => distinctWords(object.metadata.name).includes(word));
  if (writers.length === 0 || writers.some(mayShareBinary)) return [];
  const { finalizers = [] } = links.statusRights?.types[linkKey(type)] ?? {};
  return workloads.fitting(namedAfter(manager)).filter((workload) => {
    const account = accountOf(workload) ?? "";
    return (
      writers.some(({ object }) => object.metadata.namespace === workload.object.metadata.namespace) &&
      elections.some((election) => election.workload === workload) &&
      lacksStatusRight(account, type, links) &&
      (finalizers.includes(account) || lacksAllStatusRights(account, links))
    );
  });
}

function listGuesses(
  { group, kind, resource }: ServedApiType,
  { workloads, isSharedDomain }: LinkSources,
): readonly WorkloadRule[] {
  const domain = domainOf(group);
  const kindTest = spellsKind(kind, resource);
  const groupTest = spellsGroup(group, domain);
  const inNamespace = (test: NameTest): readonly AppsWorkload[] => workloads.fitting(test, "namespace");
  const byKind = byNames(`is named after the kind ${kind}`, kindTest, workloads);
  const byKindOfNamespace = {
    reason: `is in a namespace named after the kind ${kind}`,
    workloads: () => inNamespace(kindTest),
  };
  if (isSharedDomain(domain)) return [byKind, byKindOfNamespace];
  const namedAfterKind = workloads.fitting(kindTest);
  const namedAfterGroup = workloads.fitting(groupTest);
  const agree = namedAfterKind.some((workload) => namedAfterGroup.includes(workload));
  // Two projects can have a kind with the same name, such as Snapshot.
  if (namedAfterKind.length > 0 && namedAfterGroup.length > 0 && !agree)
    return [{ reason: "is named after their kind or group", workloads: () => [...namedAfterKind, ...namedAfterGroup] }];
  // A namespace that's named only after a project may just hold what the operator manages, so require a name like
  // "widget-operator".
  const operatorTest: NameTest = { ...groupTest, fits: (name) => name.isOfController && groupTest.fits(name) };
  return [
    byKind,
    {
      reason: `holds a Lease named after ${domain}`,
      isLease: (name) => isBelow(group, domainOfLease(name)) && isBelow(domainOfLease(name), domain),
    },
    byNames(`is named after the group ${group}`, groupTest, workloads),
    byKindOfNamespace,
    { reason: `is in a namespace named after the group ${group}`, workloads: () => inNamespace(operatorTest) },
  ];
}

function byNames(reason: string, test: NameTest, workloads: Workloads): WorkloadRule {
  return {
    reason,
    workloads: () => workloads.fitting(test),
    isLease: (name) => mayFit(test, name) && test.fits(parseLeaseName(name)),
  };
}

/** A cheap test that saves parsing every Lease's name for every type. */
function mayFit({ endings }: NameTest, name: string): boolean {
  const letters = name.replaceAll(/[.-]/g, "");
  return endings.some((ending) => letters.includes(ending));
}

/** Kubebuilder names a Lease like `86f835c3.example.com`. */
function domainOfLease(name: string): string {
  return name.slice(name.indexOf(".") + 1);
}

function isBelow(name: string, domain: string): boolean {
  return `.${name}`.endsWith(`.${domain}`);
}

function shareAccount(workloads: readonly AppsWorkload[]): boolean {
  return new Set(workloads.map(({ object }) => `${object.metadata.namespace}/${object.workload?.account}`)).size === 1;
}

/**
 * Returns a test for whether several operators share a domain. They do if its kinds appear in the names of different
 * workloads.
 */
export function sharedDomainsOf(types: readonly ServedApiType[], workloads: Workloads): (domain: string) => boolean {
  const byDomain = Map.groupBy(types, ({ group }) => domainOf(group));
  const known = new Map<string, boolean>();
  return (domain) =>
    known.getOrInsertComputed(domain, () => {
      const named = (byDomain.get(domain) ?? []).flatMap(({ kind, resource }) =>
        workloads.fitting(spellsKind(kind, resource)),
      );
      return new Set(named.map(({ object }) => object.metadata.name)).size > 1;
    });
}
