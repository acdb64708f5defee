// Compares the names of workloads, Leases, field managers and types, to find out which belong to one program.
//
// For example, the Deployment `prod-widget-operator` fits the kind Widget. Its name consists of a release (`prod`),
// what it manages (`widget`), and a role (`operator`). Names are compared in whole words, so `podcast-operator` doesn't
// fit the kind Cast.
import type { DeepReadonly, KubeObject } from "../../library/kube/index.ts";
import { matcherOf, wordSet, splitWords } from "../../cluster/expressions/index.ts";

/** Returns a test for objects that match a pattern of the form NAME or NAMESPACE/NAME. */
export function isNamed(pattern: string | undefined): (object: DeepReadonly<KubeObject>) => boolean {
  if (pattern === undefined) return () => false;
  const matches = matcherOf(pattern);
  return ({ metadata: { namespace, name } }) => matches(pattern.includes("/") ? `${namespace}/${name}` : name);
}

/** Words that many programs have in their names, and the default names of clients and frameworks. */
const COMMON =
  wordSet(`operator controller controllers manager provider server leader election lock lease system kube kubernetes
  k8s x io com org net dev sh go http client main app gotk kopf fabric8 okhttp open api openapi generator python node fetch unknown helm
  kubectl patch edit apply before first stalewatch`);
/** A hash or a version. */
const GENERATED = /^(?:v?\d.*|(?=.*\d)[\da-f]{5,})$/;

/** The words of a name that tell one program from another. */
export function distinctWords(name: string): readonly string[] {
  return splitWords(name).filter((word) => !COMMON.has(word) && !GENERATED.test(word));
}

/** Returns the first distinctive word of a field manager. A program may have several, such as cert-manager-certificates-trigger. */
export function programOfManager(manager: string): string {
  return distinctWords(manager)[0] ?? manager;
}

/** The "roles" with which the name of a controller ends, the longest first. */
const ROLE_ENDINGS = [
  ["operator", "controller", "manager"],
  ["controller", "manager"],
  ["operator"],
  ["controller"],
  ["manager"],
];
const ELECTION_WORDS = wordSet("leader election lock lease");

export interface ParsedName {
  readonly words: readonly string[];
  /** The words before an ending such as `-controller-manager`. */
  readonly stem: readonly string[];
  /** It has such an ending, or is that of a Lease. */
  readonly isOfController: boolean;
}

/** A package manager such as Crossplane ends the name of a workload with the hash of its revision. */
const REVISION = /-(?=[a-f]*\d)[\da-f]{10,}$/;

export function parseName(text: string): ParsedName {
  return withStem(splitWords(text.replace(REVISION, "")));
}

export function parseLeaseName(text: string): ParsedName {
  return { ...withStem(splitWords(text).filter((word) => !ELECTION_WORDS.has(word))), isOfController: true };
}

function withStem(words: readonly string[]): ParsedName {
  const ending = ROLE_ENDINGS.find((role) => role.every((word, index) => words.at(index - role.length) === word));
  return { words, stem: words.slice(0, words.length - (ending?.length ?? 0)), isOfController: ending !== undefined };
}

/** Whether the last words spell `letters`. The words before them may be the name of a release. */
export function endsWithWords(words: readonly string[], letters: string): boolean {
  return words.some((_, index) => words.slice(index).join("") === letters);
}

/** Tests names. Each name that fits has words or a stem that end in one of `endings`, which lets an index find it. */
export interface NameTest {
  readonly endings: readonly string[];
  fits(name: ParsedName): boolean;
}

/** Matches names that equal `writer`, a field manager or the source of an Event, apart from a release before it and a role after it. */
export function namedAfter(writer: string): NameTest {
  const words = splitWords(writer);
  if (distinctWords(writer).length === 0) return { endings: [], fits: () => false };
  const letters = words.join("");
  return {
    endings: [letters],
    fits: (name) => endsWithWords(name.words, letters) || endsWithWords(name.stem, letters),
  };
}

/** Matches the program of which a field manager is a part, as `capi-machineset` is of `capi-controller-manager`. */
export function hasPart(manager: string): NameTest {
  const words = splitWords(manager);
  const starts = words
    .map((_, index) => words.slice(0, index + 1))
    .filter((start) => distinctWords(start.join("-")).length > 0);
  const endings = starts.map((start) => start.join(""));
  return {
    endings,
    fits: (name) =>
      name.isOfController && (endings.includes(name.words.join("")) || endings.includes(name.stem.join(""))),
  };
}

/** Matches names made of a kind and a role, or of its plural. The bare kind may name what the controller manages, such as a database. */
export function spellsKind(kind: string, plural: string): NameTest {
  const { words, stem } = parseName(kind);
  // A kind such as Operator is only a role.
  const endings = stem.length > 0 ? [words.join(""), stem.join(""), plural] : [];
  return {
    endings,
    fits(name) {
      if (name.isOfController) return endings.some((letters) => endsWithWords(name.stem, letters));
      return words.length > 1 && plural !== kind.toLowerCase() && endsWithWords(name.words, plural);
    },
  };
}

/**
 * Matches names that are made of the first label of `domain` or `group`. A group's first label is often a common word,
 * so no release name may precede it.
 */
export function spellsGroup(group: string, domain: string): NameTest {
  const project = parseName(domain.split(".")[0] ?? "");
  const area = parseName(group.split(".")[0] ?? "");
  const projectLetters = project.stem.join("");
  return {
    endings: [projectLetters, area.stem.join("")].filter(Boolean),
    fits(name) {
      if (!name.isOfController) return name.words.join("") === project.words.join("");
      return (
        endsWithWords(name.stem, projectLetters) || (area.stem.length > 0 && name.stem.join("") === area.stem.join(""))
      );
    },
  };
}
