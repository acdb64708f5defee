// Grafana's grid: 24 columns, and no panel has a gap above it, whatever its `y` says.
import type { Panel } from "./dashboard.ts";

/** What Grafana's menu leaves of a laptop's window, in pixels. */
export const SCREEN: { readonly width: number; readonly height: number } = { width: 1_100, height: 790 };
/** Grafana's navigation, and one line of variables. */
export const HEADER_HEIGHT = 144;
export const MARGIN = 16;

const COLUMNS = 24;
const GAP = 8;
const COLUMN_WIDTH = (SCREEN.width - 2 * MARGIN + GAP) / COLUMNS;
const ROW_HEIGHT = 30 + GAP;

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

export interface PlacedPanel {
  readonly panel: Panel;
  readonly box: Box;
}

export function placePanels(panels: readonly Panel[], isUnfolded: boolean): PlacedPanel[] {
  const shown = inOrder(panels).flatMap((panel) => [panel, ...(isUnfolded ? inOrder(panel.panels ?? []) : [])]);
  const filledRows = Array.from({ length: COLUMNS }, () => 0);
  return shown.map((panel) => {
    const { x, w, h } = panel.gridPos;
    const y = Math.max(...filledRows.slice(x, x + w));
    filledRows.fill(y + h, x, x + w);
    const box = {
      left: MARGIN + Math.round(x * COLUMN_WIDTH),
      top: HEADER_HEIGHT + y * ROW_HEIGHT,
      width: Math.round(w * COLUMN_WIDTH) - GAP,
      height: h * ROW_HEIGHT - GAP,
    };
    return { panel, box };
  });
}

/** How much of the first screen below the header the box and its gaps cover, from 0 to 1. */
export function shareOfScreen({ top, width, height }: Box): number {
  const visibleHeight = Math.max(0, Math.min(height + GAP, SCREEN.height - top));
  return ((width + GAP) * visibleHeight) / (COLUMNS * COLUMN_WIDTH * (SCREEN.height - HEADER_HEIGHT));
}

function inOrder(panels: readonly Panel[]): Panel[] {
  return panels.toSorted(({ gridPos: a }, { gridPos: b }) => a.y - b.y || a.x - b.x);
}
