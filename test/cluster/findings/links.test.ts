import { expect, it } from "vitest";
import { isOfLinkedWorkload } from "../../../src/cluster/findings/page/problems.ts";

it.each([
  ["shop/CronJob/export/oom-killed", true],
  ["shop/CronJob/import/image-pull", false],
  ["export", false],
])("the link %s names the workload of a problem in shop/CronJob/export: %s", (link, expected) => {
  expect(isOfLinkedWorkload("shop/CronJob/export/image-pull", link)).toBe(expected);
});
