/** The variables of https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/ */
export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

export type Signal = "traces" | "metrics";

const protocols = ["http/protobuf", "http/json", "grpc"] as const;

/** Where one signal is exported to. */
export interface OtlpSettings {
  readonly protocol: (typeof protocols)[number];
  /** Scheme, host and port. The rest of the URL may contain credentials. */
  readonly endpoint: string;
  /** The variable that sets the endpoint. */
  readonly variable: string;
  readonly toCollector: boolean;
  /** Prints spans to standard output. */
  readonly toConsole: boolean;
}

/** An ignored value. */
export interface InvalidSetting {
  readonly problem: string;
  readonly remedy: string;
}

/**
 * Reads from the standard OTEL_* variables where to export a signal. Returns undefined if it is not exported. As the specification demands,
 * an invalid value is reported and ignored. An invalid endpoint or header also turns the export off.
 */
export function otlpSettings(
  signal: Signal,
  variables: EnvironmentVariables,
  invalid: (setting: InvalidSetting) => void = () => {},
): OtlpSettings | undefined {
  /** An empty variable counts as unset. */
  const valueOf = (name: string): string => variables[name]?.trim() ?? "";
  /** The variable for one signal wins over the variable for all signals. */
  const variableOf = (name: string): string => {
    const specific = `OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_${name}`;
    return valueOf(specific) === "" ? `OTEL_EXPORTER_OTLP_${name}` : specific;
  };

  const exporterVariable = `OTEL_${signal.toUpperCase()}_EXPORTER`;
  const exporters = exportersIn(exporterVariable, valueOf(exporterVariable), invalid);
  if (pushesNothing(exporters) || valueOf("OTEL_SDK_DISABLED").toLowerCase() === "true") return undefined;
  const isOtlp = exporters.has("otlp");
  const toConsole = exporters.has("console");
  if (toConsole && !isOtlp) {
    return {
      protocol: "http/protobuf",
      endpoint: "standard output",
      variable: exporterVariable,
      toCollector: false,
      toConsole,
    };
  }
  const variable = variableOf("ENDPOINT");
  // /metrics already serves the metrics. The endpoint for all signals does not export them a second time.
  const isWanted = valueOf(variable) !== "" && (signal === "traces" || variable !== "OTEL_EXPORTER_OTLP_ENDPOINT");
  if (!isOtlp && !isWanted) return undefined;

  const headers = ["OTEL_EXPORTER_OTLP_HEADERS", `OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_HEADERS`];
  const malformed = headers.find((name) => !valueOf(name).split(",").every(isHeader));
  if (malformed !== undefined) {
    invalid({ problem: `${malformed} is malformed`, remedy: "set it to NAME=VALUE, and separate several with commas" });
    return undefined;
  }
  const protocolVariable = variableOf("PROTOCOL");
  const protocol = protocols.find((known) => known === (valueOf(protocolVariable).toLowerCase() || "http/protobuf"));
  if (!protocol)
    invalid({ problem: `${protocolVariable} is not a protocol`, remedy: `set it to ${protocols.join(" or ")}` });
  const endpoint = originOf(valueOf(variable), protocol);
  if (!endpoint)
    invalid({ problem: `${variable} is not a URL`, remedy: "set it to a URL such as http://127.0.0.1:4318" });
  if (endpoint === undefined) return undefined;
  return { protocol: protocol ?? "http/protobuf", endpoint, variable, toCollector: true, toConsole };
}

/** An SDK that supports this file would take all its settings from there, so whoever sets it probably expects an export. */
export function findIgnoredConfigFile(variables: EnvironmentVariables): InvalidSetting | undefined {
  const variable = ["OTEL_CONFIG_FILE", "OTEL_EXPERIMENTAL_CONFIG_FILE"].find((name) => variables[name]?.trim());
  if (variable === undefined) return undefined;
  return {
    problem: `${variable} is set, but Stalewatch doesn't read that file`,
    remedy: "use OTEL_EXPORTER_OTLP_ENDPOINT and the other OTEL_* variables instead",
  };
}

/** The exporter `prometheus` is what /metrics does anyway. */
function pushesNothing(exporters: ReadonlySet<string>): boolean {
  return exporters.has("none") || (exporters.has("prometheus") && !exporters.has("otlp"));
}

/** Returns the known exporters in a list. */
function exportersIn(variable: string, list: string, invalid: (setting: InvalidSetting) => void): ReadonlySet<string> {
  const known = variable === "OTEL_TRACES_EXPORTER" ? ["otlp", "console", "none"] : ["otlp", "prometheus", "none"];
  const names = list.toLowerCase().split(/[\s,]+/);
  if (names.some((name) => name !== "" && !known.includes(name))) {
    const remedy = `use ${known.join(" or ")}, or register your own OpenTelemetry SDK`;
    invalid({ problem: `${variable} has an unknown exporter`, remedy });
  }
  return new Set(known.filter((name) => names.includes(name)));
}

/** Later, errors about an invalid name would quote it, and a typing error can make a credential part of the name. */
function isHeader(entry: string): boolean {
  return entry.trim() === "" || /^\s*[\w!#$%&'*+.^`|~-]+\s*=/.test(entry);
}

/** Returns undefined unless the URL is for HTTP. For gRPC, the SDK also accepts an address without a scheme. */
function originOf(url: string, protocol: OtlpSettings["protocol"] | undefined): string | undefined {
  const isGrpc = protocol === "grpc";
  if (url === "") return `http://localhost:${isGrpc ? 4317 : 4318}`;
  const { origin = "" } = URL.parse(isGrpc && !url.includes("://") ? `https://${url}` : url) ?? {};
  return /^https?:/.test(origin) ? origin : undefined;
}
