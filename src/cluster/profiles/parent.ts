// Finds what a custom object belongs to. Most operators set an owner, but a Velero Backup named `nightly-20260101` only
// has the label `velero.io/schedule-name: nightly`, so that it outlives its Schedule.
import { type Json, recordsIn } from "../../library/base/index.ts";
import { groupVersionOf, isOfKubernetes } from "../../library/kube/index.ts";
import { scalarText } from "../expressions/index.ts";
import { mapIn } from "./conditions.ts";
import { domainOf } from "./conventions.ts";
import type { Parent } from "./digest.ts";

export function ownerIn(metadata: Json): Readonly<Record<"group" | "kind" | "name" | "uid", string>> | undefined {
  const owners = recordsIn(metadata["ownerReferences"]);
  const owner = owners.find(({ controller }) => controller === true) ?? owners[0];
  const text = (key: string): string => scalarText(owner?.[key]) ?? "";
  return (
    owner && {
      group: groupVersionOf(text("apiVersion")).group,
      kind: text("kind"),
      name: text("name"),
      uid: text("uid"),
    }
  );
}

/** An owner such as a Job doesn't count, because the Job checks already judge its work. */
export function parentIn(json: Json, group: string): Parent | undefined {
  const metadata = mapIn(json, "metadata");
  const owner = ownerIn(metadata);
  if (owner && isOfKubernetes(owner.group)) return undefined;
  if (owner) return { name: owner.name, kind: owner.kind.toLowerCase(), domain: domainOf(owner.group), uid: owner.uid };
  const domain = domainOf(group);
  const parents = Object.entries(mapIn(metadata, "labels")).flatMap(([key, name]) => {
    if (typeof name !== "string" || !scalarText(metadata["name"])?.startsWith(`${name}-`)) return [];
    const [prefix = "", kind] = key.toLowerCase().split("/");
    return kind && domainOf(prefix) === domain ? { name, kind: kind.replaceAll(/\W|name$/g, ""), domain } : [];
  });
  // The schedule `db-daily` may have its name from the database `db`.
  return parents.sort((a, b) => b.name.length - a.name.length)[0];
}
