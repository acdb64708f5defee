/** Returns the panels of a dashboard without its rows, including those in folded rows. */
export function panelsOf<P extends { readonly type: string }>({
  panels = [],
}: {
  readonly panels?: readonly P[];
}): P[] {
  return panels.flatMap((panel) => (panel.type === "row" ? panelsOf(panel as { panels?: P[] }) : [panel]));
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
