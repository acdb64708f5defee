import { FollowedObjects } from "../../src/controllers/followed/followed-objects.ts";
import { type ControllerProcess, Processes } from "../../src/controllers/process/processes.ts";
import type { ControllerObjects } from "../../src/controllers/row.ts";
import { RootCauses } from "../../src/cluster/findings/index.ts";
import { allProfiles } from "../../src/cluster/profiles/index.ts";
import type { DumpOrigin } from "../../src/cluster/sources/dump/dump.ts";
import { DumpedDigests } from "../../src/cluster/sources/dump/dumped-digests.ts";
import type { RbacLinks } from "../../src/cluster/sources/index.ts";
import { Problems } from "../../src/problems/index.ts";
import { type Json, resolveEnv } from "../../src/library/base/index.ts";
import { groupVersionOf, type Lease } from "../../src/library/kube/index.ts";
import { NOW } from "./small-dumps.ts";

interface Linked {
  readonly process: ControllerProcess;
  readonly objects: ControllerObjects;
  readonly links: RbacLinks;
}

/** The process of the Widgets in a small dump. `change` adds what only a cluster shows. */
export function linkedIn(items: readonly object[], change = (links: RbacLinks): RbacLinks => links): Linked {
  const digests = new DumpedDigests(allProfiles(), true);
  const all = items as readonly (Json & { apiVersion: string; kind: string })[];
  for (const json of all)
    digests.add({ file: "dump" } as DumpOrigin, { ...groupVersionOf(json.apiVersion), kind: json.kind }, json);
  const dumped = digests.list();
  const followed = new FollowedObjects({
    env: resolveEnv({}),
    headOf: () => undefined,
    onGeneration: () => {},
    problems: new Problems(),
  });
  for (const { type, objects } of dumped.types)
    for (const { object } of objects.values()) followed.set(type, object, { at: NOW, isLive: false });
  const objects = followed.all().find(({ waits }) => waits.type.kind === "Widget")!;
  const { type, stats } = objects.waits;
  const links = change(dumped.links);
  const leases = all.filter(({ kind }) => kind === "Lease") as unknown as readonly Lease[];
  const { workloads } = followed;
  const causes = new RootCauses([]);
  const processes = new Processes({
    links,
    leases,
    workloads,
    causes,
    types: [type],
    now: NOW,
    leasesKnownUntil: NOW,
    recentFrom: 0,
  });
  const clues = { type, controller: undefined, manager: stats.manager, reporters: () => [] };
  return { process: processes.find({ clues, lastSeenAt: 0 }), objects, links };
}
