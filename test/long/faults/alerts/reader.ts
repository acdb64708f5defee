import { expect, test } from "vitest";
import { panelsOf } from "../../../dashboards/dashboard-panels.ts";
import { eventually, type Prometheus } from "../../../real/harness/index.ts";
import { oldJobs } from "./faults.ts";
import type { Ask, Series } from "./grafana.ts";
import { responsesOf, type Dashboard, dashboards, graphsWithTraces } from "./panels.ts";
import { misreadings } from "./readings.ts";

/** Reads the dashboards, and keeps the responses of Prometheus in each state. */
export class DashboardReader {
  readonly prometheus: () => Prometheus;
  readonly #responses: Map<string, Ask> = new Map();

  constructor(prometheus: () => Prometheus) {
    this.prometheus = prometheus;
  }

  /** Takes the names of the current faults. A misreading fails the test, but lets it go on to repair them. */
  async expectToRead(faults: readonly string[]): Promise<void> {
    const state = faults.join(", ") || "healthy";
    let problems: readonly string[] = [];
    const read = async (): Promise<boolean> => {
      const live = responsesOf(this.prometheus());
      const kept = new Map<string, ReturnType<Ask>>();
      const ask: Ask = (expr, isRange) => {
        const key = `${isRange} ${expr}`;
        const response = kept.get(key) ?? live(expr, isRange);
        kept.set(key, response);
        return response;
      };
      this.#responses.set(state, ask);
      problems = await misreadings(faults, ask);
      return problems.length === 0;
    };
    await eventually(`the dashboards show: ${state}`, read, { timeoutMs: 90_000, everyMs: 1_000 }).catch(
      (error: unknown) => expect.soft([error, ...problems]).toEqual([]),
    );
  }

  responsesIn(state: string): Ask {
    const ask = this.#responses.get(state);
    if (!ask) throw new Error(`the dashboards were not read in the state ${state}`);
    return ask;
  }
}

/** Reads the table of all findings as it was with the old Jobs, as if their namespace were 2024, and with a change of its JSON. */
function readOldJobs(reader: DashboardReader, text = "", replacement = ""): Promise<string[]> {
  const panels = dashboards.flatMap(panelsOf).filter(({ title }) => title === "Everything that is stuck or failed");
  const dashboard = JSON.parse(JSON.stringify({ title: "Jobs", panels }).replaceAll(text, replacement)) as Dashboard;
  const ask: Ask = async (expr, isRange) => {
    const response = JSON.stringify(await reader.responsesIn(oldJobs.name)(expr, isRange));
    return JSON.parse(response.replaceAll('"legacy"', '"2024"')) as Series[];
  };
  return misreadings([oldJobs.name], ask, [dashboard]);
}

/** Defines the tests that follow the faults, when the cluster is healthy again. */
export function testDashboards(reader: DashboardReader): void {
  test("the dashboards show a healthy cluster", () => reader.expectToRead([]));

  test("the graphs of skips, lateness and durations have exemplars", async () => {
    expect(await graphsWithTraces(reader.prometheus())).toEqual(
      expect.arrayContaining(["Skipped reconciles", "Requeue lateness", "Reconcile duration"]),
    );
  });

  test("a namespace with the name 2024 is shown and linked as it is", async () => {
    expect(await readOldJobs(reader)).toEqual([]);
  });

  test.each([
    [
      "a wrong unit",
      '{"id":"unit","value":"dtdurations"}',
      '{"id":"unit","value":"ms"}',
      / shows [\d.]+ as [\d.]+ ms$/,
    ],
    ["a unit for labels", '{"id":"unit","value":"string"}', '{"id":"unit","value":"s"}', / shows 2024 as 33.7 mins$/],
    ["a lost column", '"excludeByName":{', '"excludeByName":{"severity":true,', / has the row: Stuck /],
    ["a broken link", "fields.owner_kind", "fields.kind", / has the row: .*finding=2024\/\/export/],
  ])("%s in a table is noticed", async (_name, text, replacement, problem) => {
    expect(await readOldJobs(reader, text, replacement)).toEqual([expect.stringMatching(problem)]);
  });
}
