import { parseName } from "./process/names.ts";

interface NamedController {
  readonly name: string;
  readonly program: string;
  readonly workload?: { readonly namespace: string; readonly name: string } | null;
}

/** Prefixes the namespace to a generic name such as `controller` or `operator`, for display. JSON and metrics keep the bare name. */
export function withShownName<T extends NamedController>(controller: T): T {
  const { name, program, workload } = controller;
  if (workload?.name !== name || parseName(name).stem.length > 0) return controller;
  const shown = `${workload.namespace}/${name}`;
  return { ...controller, name: shown, program: program === name ? shown : program };
}
