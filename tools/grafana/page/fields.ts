// Applies the transformations, defaults and overrides of a panel. Grafana's library does the work, and its application registers the options.
import {
  applyFieldOverrides,
  cacheFieldDisplayNames,
  createTheme,
  type DataFrame,
  displayNameOverrideProcessor,
  FieldConfigOptionsRegistry,
  type FieldConfigPropertyItem,
  type FieldConfigSource,
  fieldMatchers,
  FieldType,
  type GrafanaTheme2,
  identityOverrideProcessor,
  type InterpolateFunction,
  standardTransformers,
  standardTransformersRegistry,
  transformDataFrame,
  type TransformerRegistryItem,
} from "@grafana/data";
import type { Override, Panel } from "../dashboard.ts";
import { customOptionsOf, STANDARD_FIELD_OPTIONS } from "../options.ts";

export const theme: GrafanaTheme2 = createTheme({ colors: { mode: "dark" } });

const ONLY_FOR_NUMBERS = new Set(["decimals", "min", "max", "fieldMinMax"]);

/** What Grafana adds to a panel that does not say otherwise. */
const THRESHOLDS = {
  mode: "absolute",
  steps: [
    { value: -Infinity, color: "green" },
    { value: 80, color: "red" },
  ],
};
const CUSTOM_DEFAULTS: Readonly<Record<string, object>> = {
  table: { align: "auto", cellOptions: { type: "auto" } },
  timeseries: { drawStyle: "line", lineInterpolation: "linear", lineWidth: 1, showPoints: "auto", pointSize: 5 },
};

standardTransformersRegistry.setInit(() =>
  Array.from(
    new Set(Object.values(standardTransformers)),
    (transformer) => ({ id: transformer.id, transformation: () => transformer }) as unknown as TransformerRegistryItem,
  ),
);

export function fieldConfigOf({ type, fieldConfig }: Panel): FieldConfigSource {
  const { custom, ...defaults } = (fieldConfig?.defaults ?? {}) as { custom?: object };
  const color = { mode: type === "timeseries" ? "palette-classic" : "thresholds" };
  const config = {
    defaults: { color, thresholds: THRESHOLDS, ...defaults, custom: { ...CUSTOM_DEFAULTS[type], ...custom } },
    overrides: (fieldConfig?.overrides ?? []).map(migrated),
  };
  return structuredClone(config) as FieldConfigSource;
}

export async function prepareFrames(
  panel: Panel,
  answers: DataFrame[],
  replaceVariables: InterpolateFunction,
): Promise<DataFrame[]> {
  const { transformations = [] } = panel;
  const fieldConfig = fieldConfigOf(panel);
  // The library skips what it does not know. `get` throws.
  for (const { id } of transformations) standardTransformersRegistry.get(id);
  for (const { matcher } of fieldConfig.overrides) fieldMatchers.get(matcher.id);
  let data = answers;
  await transformDataFrame([...transformations], answers).forEach((frames) => (data = frames));
  const fieldConfigRegistry = new FieldConfigOptionsRegistry(() => [
    ...STANDARD_FIELD_OPTIONS.map((path) => optionOf(path, false)),
    ...[...customOptionsOf(panel.type), "hideFrom.viz"].map((path) => optionOf(path, true)),
  ]);
  data = applyFieldOverrides({ data, fieldConfig, fieldConfigRegistry, theme, timeZone: "utc", replaceVariables });
  cacheFieldDisplayNames(data);
  return data;
}

function optionOf(path: string, isCustom: boolean): FieldConfigPropertyItem {
  const id = isCustom ? `custom.${path}` : path;
  return {
    id,
    name: id,
    path,
    isCustom,
    editor: () => null,
    override: () => null,
    process: path === "displayName" ? displayNameOverrideProcessor : identityOverrideProcessor,
    shouldApply: ({ type }) => type === FieldType.number || !ONLY_FOR_NUMBERS.has(id),
  };
}

/** Grafana converts the options of the older table when it loads a dashboard. */
function migrated({ matcher, properties }: Override): Override {
  return {
    matcher,
    properties: properties.flatMap(({ id, value }) => {
      if (id === "custom.hidden") return [{ id: "custom.hideFrom.viz", value }];
      const { wrapText } = id === "custom.cellOptions" ? (value as { wrapText?: boolean }) : {};
      return [{ id, value }, ...(wrapText === undefined ? [] : [{ id: "custom.wrapText", value: wrapText }])];
    }),
  };
}
