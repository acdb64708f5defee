import { type Json, recordsIn } from "../../../library/base/index.ts";
import { fieldsAt } from "../../trial/index.ts";
import { readName, textAt } from "./objects.ts";

type Variable = readonly [name: string, value: string];

/** Returns the variables by which the kubelet announces a Service. One without an address has none. */
export function serviceVariables(service: Json): readonly Variable[] {
  const spec = fieldsAt(service, "spec");
  const address = textAt(spec, "clusterIP");
  if (address === "" || address === "None") return [];
  const prefix = variableName(readName(service));
  const portVariables = recordsIn(spec["ports"]).flatMap((entry, index): readonly Variable[] => {
    const port = textAt(entry, "port");
    const name = textAt(entry, "name");
    const protocol = (textAt(entry, "protocol") || "TCP").toLowerCase();
    const url = `${protocol}://${address}:${port}`;
    const link = `${prefix}_PORT_${port}_${protocol.toUpperCase()}`;
    const firstPortVariables: readonly Variable[] = [
      [`${prefix}_SERVICE_PORT`, port],
      [`${prefix}_PORT`, url],
    ];
    return [
      ...(index === 0 ? firstPortVariables : []),
      ...(name ? [[`${prefix}_SERVICE_PORT_${variableName(name)}`, port] as const] : []),
      [link, url],
      [`${link}_PROTO`, protocol],
      [`${link}_PORT`, port],
      [`${link}_ADDR`, address],
    ];
  });
  return [[`${prefix}_SERVICE_HOST`, address], ...portVariables];
}

function variableName(name: string): string {
  return name.toUpperCase().replaceAll("-", "_");
}
