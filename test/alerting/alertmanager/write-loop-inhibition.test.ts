import { expect, it } from "vitest";
import { isInhibited } from "../../../src/cli/doctor/monitoring/routing.ts";
import { alertmanagerFile } from "../../../src/alerting/index.ts";

const LOOP = { alertname: "StalewatchWriteLoop", severity: "warning", cluster: "eu" };
const OF_LIBRARY = { ...LOOP, namespace: "prod", program: "orders", program_id: "prod/orders", controller: "order" };

it.each([
  ["the same program under another name", { program: "orders-controller-manager", program_id: "prod/orders" }, true],
  // The rules can't choose an id for a name that fits several programs, so the name is its own id.
  ["an operator that also runs in another namespace", { program: "orders", program_id: "orders" }, false],
  ["another program", { program: "billing", program_id: "prod/billing" }, false],
])("a library's write loop and the sidecar's alert about %s", (_, labels, isHidden) => {
  expect(isInhibited({ ...alertmanagerFile() }, OF_LIBRARY, { ...LOOP, ...labels })).toBe(isHidden);
});
