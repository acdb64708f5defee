interface Shape {
  readonly type: string;
  readonly id?: number;
  readonly targets?: readonly { readonly panelId?: number }[];
}

/** Returns the panels of a dashboard without its rows, including those in folded rows. A panel that reuses another's results gets its queries. */
export function panelsOf<P extends { readonly type: string }>({
  panels = [],
}: {
  readonly panels?: readonly P[];
}): P[] {
  return panels.flatMap((panel) => {
    if (panel.type === "row") return panelsOf(panel as { panels?: P[] });
    const sourceId = (panel as Shape).targets?.[0]?.panelId;
    const source = (panels as readonly Shape[]).find(({ id }) => id !== undefined && id === sourceId);
    return [source ? { ...panel, targets: source.targets } : panel];
  });
}

/** Applies a graph's transformations to a legend, as Grafana does. */
export function tidied(panel: object, legend: string): string {
  const { transformations = [] } = panel as {
    transformations?: { options: { regex: string; renamePattern: string } }[];
  };
  return transformations.reduce((text, { options }) => {
    const [, source = "", flags] = /^\/(.*)\/(g?)$/.exec(options.regex) ?? [];
    return text.replace(new RegExp(source, flags), options.renamePattern);
  }, legend);
}
