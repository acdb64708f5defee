// The tests of the parts that read the files or run the programs of a release.
import { it } from "vitest";
import { packedProduct } from "../real/harness/packed-product.ts";
import { lostNames, PARTS_WITHOUT_FILES, repeatsPart } from "./parts.ts";
import { type Release, releases } from "./releases.ts";
import { productIn } from "./workspace.ts";

interface StoredPart {
  readonly release: Release;
  readonly part: string;
}

/** Oldest first. Leaves out those that a later release repeats. */
export const storedParts: readonly StoredPart[] = releases().flatMap((release) =>
  Object.keys(release.names)
    .filter((part) => !PARTS_WITHOUT_FILES.includes(part))
    .filter((part) => !releases().some((later) => repeatsPart(later, release, part)))
    .map((part) => ({ release, part })),
);

/** CI tests only the oldest and the newest, so that it does not get slower with each release. Programs take too long to compile. */
export function isTestedInCi(stored: StoredPart): boolean {
  if (stored.part === "programs") return false;
  const ofPart = storedParts.filter(({ part }) => part === stored.part);
  return stored === ofPart[0] || stored === ofPart.at(-1);
}

export function testStoredParts(selected: readonly StoredPart[]): void {
  for (const { release, part } of selected) {
    it(`keeps the ${part} of release ${release.name}`, { concurrent: true, timeout: 300_000 }, async ({ expect }) => {
      expect(await lostNames(productIn(packedProduct().project), release, part)).toEqual([]);
    });
  }
}
