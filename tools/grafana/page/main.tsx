// The page: a header in place of Grafana's, and the panels on its grid.
import { type DataFrame, ThemeContext } from "@grafana/data";
import { GlobalStyles, Icon, PanelChrome } from "@grafana/ui";
import type { ReactNode } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import type { Panel, Reading, View } from "../dashboard.ts";
import { HEADER_HEIGHT, MARGIN, type PlacedPanel, placePanels } from "../layout.ts";
import { queryAnnotation, queryPanel, type Region, timeRangeOf } from "./data-source.ts";
import { prepareFrames, theme } from "./fields.ts";
import { Body } from "./panels.tsx";
import { readPanel } from "./reading.ts";
import { textFiller, textOf, variablesOf } from "./variables.ts";

interface FilledPanel extends PlacedPanel {
  readonly frames: DataFrame[];
}

/** The page is ready when it has not changed for this many frames. */
const QUIET_FRAMES = 10;

const main = document.querySelector("main") as HTMLElement;
const root = createRoot(main);

Object.assign(window, { drawDashboard });

async function drawDashboard(view: View): Promise<Reading[]> {
  const { dashboard, choices, isUnfolded } = view;
  const unknown = Object.keys(choices).find((name) => !variablesOf(view).some((other) => other.name === name));
  if (unknown) throw new Error(`${dashboard.uid} has no variable ${unknown}`);
  const annotations = (dashboard.annotations?.list ?? []).filter(({ enable }) => enable);
  const regions = (await Promise.all(annotations.map((annotation) => queryAnnotation(annotation, view)))).flat();
  const panels = await Promise.all(placePanels(dashboard.panels, isUnfolded).map((placed) => fill(placed, view)));
  await showStyles();
  show(<Dashboard {...{ view, panels, regions }} />);
  await untilQuiet();
  const elements = main.querySelectorAll<HTMLElement>("[data-panel]");
  return panels.flatMap((placed, at) => {
    return placed.panel.type === "row" ? [] : [readPanel(elements.item(at), placed, placed.frames)];
  });
}

async function fill({ panel, box }: PlacedPanel, view: View): Promise<FilledPanel> {
  try {
    const answers = await queryPanel(panel, box.width, view);
    return { panel, box, frames: await prepareFrames(panel, answers, textFiller(view)) };
  } catch (error) {
    throw new Error(`${panel.title}: ${String(error)}`, { cause: error });
  }
}

/** Removes the last dashboard. The components measure a text only once, so the fonts must be there before them. */
async function showStyles(): Promise<void> {
  show(null);
  await Promise.all([400, 500].map((weight) => document.fonts.load(`${weight} 14px Inter`)));
}

function show(content: ReactNode): void {
  flushSync(() => {
    root.render(
      <ThemeContext.Provider value={theme}>
        <GlobalStyles />
        {content}
      </ThemeContext.Provider>,
    );
  });
}

async function untilQuiet(): Promise<void> {
  let quietFrames = 0;
  const observer = new MutationObserver(() => (quietFrames = 0));
  observer.observe(main, { subtree: true, childList: true, attributes: true });
  while (quietFrames++ < QUIET_FRAMES) await new Promise(requestAnimationFrame);
  observer.disconnect();
}

interface DashboardProps {
  readonly view: View;
  readonly panels: readonly FilledPanel[];
  readonly regions: readonly Region[];
}

function Dashboard({ view, panels, regions }: DashboardProps): ReactNode {
  const height = Math.max(...panels.map(({ box }) => box.top + box.height)) + MARGIN;
  const replaceVariables = textFiller(view);
  const timeRange = timeRangeOf(view);
  return (
    <div style={{ position: "relative", height, background: theme.colors.background.canvas }}>
      <Header view={view} />
      {panels.map(({ panel, box, frames }, at) => (
        <div key={at} data-panel style={{ position: "absolute", ...box }}>
          {panel.type === "row" ? (
            <Row row={panel} isOpen={view.isUnfolded || !panel.collapsed} />
          ) : (
            <PanelChrome
              title={replaceVariables(panel.title ?? "")}
              description={panel.description}
              displayMode={panel.transparent ? "transparent" : "default"}
              padding={panel.type === "table" || panel.type === "stat" ? "none" : "md"}
              hoverHeader={!panel.title}
              width={box.width}
              height={box.height}
            >
              {(width, height) => <Body {...{ panel, frames, regions, timeRange, replaceVariables, width, height }} />}
            </PanelChrome>
          )}
        </div>
      ))}
    </div>
  );
}

function Header({ view }: { view: View }): ReactNode {
  const { background, border } = theme.colors;
  const control = { padding: "4px 8px", border: `1px solid ${border.medium}`, background: background.primary };
  const timeOf = (seconds: number): string => new Date(seconds * 1_000).toISOString().slice(0, 16).replace("T", " ");
  const shown = variablesOf(view).filter(({ hide }) => hide !== 2);
  return (
    <header style={{ height: HEADER_HEIGHT, padding: MARGIN, display: "grid", alignContent: "space-between" }}>
      <h3>{view.dashboard.title}</h3>
      <div style={{ display: "flex", gap: 8 }}>
        {shown.map((variable) => (
          <span key={variable.name} style={control}>
            {variable.label ?? variable.name}: {textOf(variable, view)}
          </span>
        ))}
        <span style={{ ...control, marginLeft: "auto" }}>
          {timeOf(view.from)} to {timeOf(view.to)} UTC
        </span>
      </div>
    </header>
  );
}

function Row({ row, isOpen }: { row: Panel; isOpen: boolean }): ReactNode {
  return (
    <h5 style={{ margin: 4 }}>
      <Icon name={isOpen ? "angle-down" : "angle-right"} /> {row.title}
    </h5>
  );
}
