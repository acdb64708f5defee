/** Returns the name of the program in metrics and alerts: the `program` option, `OTEL_SERVICE_NAME`, or its first controller's name. */
export function programName(option: string | undefined, controller: string | undefined): string | undefined {
  return option || process.env["OTEL_SERVICE_NAME"]?.trim() || controller;
}
