/** Returns the panels of a dashboard without its rows, including the panels that folded rows contain. */
export function panelsOf<P extends { readonly type: string }>({
  panels = [],
}: {
  readonly panels?: readonly P[];
}): P[] {
  return panels.flatMap((panel) => (panel.type === "row" ? panelsOf(panel as { panels?: P[] }) : [panel]));
}
