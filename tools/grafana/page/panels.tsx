// Stands in for Grafana's panel plugins, which are under the AGPL. Each passes its options to the components of the library.
import {
  colorManipulator,
  type DataFrame,
  type FieldDisplay,
  FieldType,
  getDisplayValueAlignmentFactors,
  getFieldDisplayValues,
  type InterpolateFunction,
  renderTextPanelMarkdown,
  type TimeRange,
  VizOrientation,
} from "@grafana/data";
import { BigValueColorMode, BigValueGraphMode, BigValueTextMode, type VizLegendOptions } from "@grafana/schema";
import { BigValue, TimeSeries, type UPlotConfigBuilder, VizRepeater } from "@grafana/ui";
import { TableNG } from "@grafana/ui/unstable";
import { type ComponentProps, type ReactNode, useLayoutEffect } from "react";
import type { Panel } from "../dashboard.ts";
import type { Region } from "./data-source.ts";
import { fieldConfigOf, theme } from "./fields.ts";

export interface BodyProps {
  readonly panel: Panel;
  readonly frames: DataFrame[];
  readonly regions: readonly Region[];
  readonly timeRange: TimeRange;
  readonly replaceVariables: InterpolateFunction;
  readonly width: number;
  readonly height: number;
}

export function Body(props: BodyProps): ReactNode {
  const { panel, frames } = props;
  if (panel.type === "text") return <Text {...props} />;
  if (panel.type === "stat") return <Stat {...props} />;
  if (frames.every((frame) => frame.length === 0)) return <NoData {...props} />;
  return panel.type === "table" ? <Table {...props} /> : <Graph {...props} />;
}

function NoData({ panel, width, height }: BodyProps): ReactNode {
  const text = { textAlign: "center", fontSize: 18, color: theme.colors.text.secondary } as const;
  return (
    <div data-note style={{ width, height, display: "grid", placeItems: "center", ...text }}>
      {fieldConfigOf(panel).defaults.noValue ?? "No data"}
    </div>
  );
}

function Text({ panel, replaceVariables, height }: BodyProps): ReactNode {
  const { content } = panel.options as { content: string };
  const html = { __html: renderTextPanelMarkdown(replaceVariables(content)) };
  return (
    <div data-note className="markdown-html" style={{ height, overflow: "auto" }} dangerouslySetInnerHTML={html} />
  );
}

type StatOptions = Pick<ComponentProps<typeof BigValue>, "colorMode" | "graphMode" | "justifyMode" | "text"> & {
  readonly reduceOptions: { calcs: string[] };
  readonly orientation: VizOrientation;
  readonly textMode: BigValueTextMode;
  readonly wideLayout: boolean;
};

const STAT_DEFAULTS: StatOptions = {
  colorMode: BigValueColorMode.Value,
  graphMode: BigValueGraphMode.Area,
  reduceOptions: { calcs: ["lastNotNull"] },
  orientation: VizOrientation.Auto,
  textMode: BigValueTextMode.Auto,
  wideLayout: true,
};

function Stat({ panel, frames, replaceVariables, width, height }: BodyProps): ReactNode {
  const { reduceOptions, orientation, textMode, wideLayout, ...looks } = { ...STAT_DEFAULTS, ...panel.options };
  const fieldConfig = fieldConfigOf(panel);
  const sparkline = looks.graphMode !== BigValueGraphMode.None;
  const source = { data: frames, fieldConfig, reduceOptions, replaceVariables, theme, sparkline, timeZone: "utc" };
  const needsName = textMode === BigValueTextMode.Auto && (fieldConfig.defaults.displayName || !panel.title);
  return (
    <VizRepeater
      {...{ width, height, orientation }}
      source={frames}
      renderCounter={0}
      autoGrid
      itemSpacing={3}
      getValues={(): FieldDisplay[] => getFieldDisplayValues(source)}
      getAlignmentFactors={getDisplayValueAlignmentFactors}
      renderValue={({ value, ...place }) => (
        <div data-stat>
          <BigValue
            {...looks}
            {...place}
            theme={theme}
            value={value.display}
            sparkline={value.sparkline}
            textMode={needsName ? BigValueTextMode.ValueAndName : textMode}
            disableWideLayout={!wideLayout}
          />
        </div>
      )}
    />
  );
}

type TableProps = ComponentProps<typeof TableNG>;
type TableOptions = Pick<TableProps, "sortBy" | "cellHeight" | "maxRowHeight" | "showTypeIcons"> & {
  readonly showHeader?: boolean;
};

/** Without virtualization, so that the rows and columns out of view can be inspected. */
function Table({ panel, frames: [frame], width, height }: BodyProps): ReactNode {
  const { sortBy, cellHeight, maxRowHeight, showTypeIcons, showHeader = true } = panel.options as TableOptions;
  const looks = { sortBy, cellHeight, maxRowHeight, showTypeIcons, width, height };
  return frame && <TableNG {...looks} data={frame} noHeader={!showHeader} enableVirtualization={false} />;
}

function Graph({ panel, frames, regions, timeRange, width, height }: BodyProps): ReactNode {
  const { legend } = panel.options as { legend: VizLegendOptions };
  const lines = frames.filter((frame) => frame.length > 0).map(withGaps);
  const shown = regions.filter(({ filter }) => !filter || filter.ids.some((id) => id === panel.id));
  return (
    <TimeSeries {...{ width, height, timeRange, legend }} frames={lines} timeZone="utc" structureRev={1}>
      {(plot) => <Annotations plot={plot} regions={shown} />}
    </TimeSeries>
  );
}

/** A graph has a gap where a value is NaN or infinite. */
function withGaps(frame: DataFrame): DataFrame {
  const fields = frame.fields.map((field) => {
    if (field.type !== FieldType.number) return field;
    return { ...field, values: field.values.map((value: unknown) => (Number.isFinite(value) ? value : null)) };
  });
  return { ...frame, fields };
}

function Annotations({ plot, regions }: { plot: UPlotConfigBuilder; regions: readonly Region[] }): ReactNode {
  useLayoutEffect(() => {
    plot.addHook("draw", (graph) => {
      const { ctx: canvas, bbox } = graph;
      canvas.save();
      canvas.clip(new Path2D(`M${bbox.left} ${bbox.top}h${bbox.width}v${bbox.height}h${-bbox.width}z`));
      canvas.setLineDash([5, 5]);
      canvas.lineWidth = 2;
      for (const { from, to, color } of regions) {
        const left = graph.valToPos(from, "x", true);
        const band = [left, bbox.top - 2, graph.valToPos(to, "x", true) - left, bbox.height + 4] as const;
        canvas.strokeStyle = theme.visualization.getColorByName(color);
        canvas.fillStyle = colorManipulator.alpha(canvas.strokeStyle, 0.1);
        canvas.fillRect(...band);
        canvas.strokeRect(...band);
      }
      canvas.restore();
    });
  }, [plot, regions]);
  return null;
}
