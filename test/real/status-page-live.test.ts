// Whether the status page tells the truth while the cluster changes and while someone uses it. The browser is real, and
// the cluster is embedded, so that minutes pass at once.
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { main } from "../../src/cli/index.ts";
import { resources } from "../../src/library/kube/index.ts";
import { memoryTerminal } from "../cli/memory-terminal.ts";
import { folderOf } from "../cluster/sources/files.ts";
import { FakeTarget } from "../sidecar/fake-target.ts";
import { describeReal } from "./harness/index.ts";
import { announcementAfter, defectsOf, newTab, shows, startBrowser, visit } from "./status-page/browser.ts";
import { MINUTE, Stage, widgets } from "./status-page/stage.ts";

let browser: Browser;

/** Ending the sidecar ends the page's stream. */
async function open(stage: Stage, address = ""): Promise<Page> {
  await stage.pass(10_000);
  return visit(await newTab(browser, {}, /net::ERR_/), stage.url + address);
}

function rowsOf(page: Page): Promise<string[]> {
  return page.locator(".row a.open").allInnerTexts();
}

async function filter(page: Page, text: string): Promise<string[]> {
  await page.fill("#q", text);
  await shows(page, "#problems-section .head", / of \d+ problem/);
  return rowsOf(page);
}

/** Names that don't look like runs of one workload. */
function names(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `export-shard-${index}`);
}

describeReal("the status page", ["chromium"], () => {
  beforeAll(async () => {
    browser = await startBrowser();
  });
  afterAll(() => browser?.close());

  test("follows the cluster after a click on Copy, and says when an open finding has resolved", async () => {
    const stage = await Stage.start();
    for (const name of ["a", "b", "c"]) stage.stuck(`shop/${name}`);
    const page = await open(stage);
    await announcementAfter(page, () => page.click(".row .copy"));
    await page.mouse.move(0, 0);
    stage.remove("shop/c");
    for (const name of ["d", "e"]) stage.stuck(`shop/${name}`);
    await stage.until(page, "#count-problems b", "4");
    expect([await page.title(), await rowsOf(page)]).toEqual(["4 problems - Stalewatch", ["b", "d", "e"]]);

    await page.getByRole("link", { name: "d", exact: true }).click();
    await shows(page, ".detail h1", "Job d is stuck");
    stage.remove("shop/d");
    await stage.until(page, "#banner", "has probably resolved");
    expect([await page.title(), await page.locator(".detail").count()]).toEqual(["3 problems - Stalewatch", 0]);
  });

  test("holds rows under the pointer, but not the counters, and not for long", async () => {
    const stage = await Stage.start();
    for (const name of ["a", "b", "c"]) stage.stuck(`shop/${name}`);
    await stage.pass(10_000);
    const page = await newTab(browser, {}, /net::ERR_/);
    await page.clock.install();
    await visit(page, stage.url);
    await page.clock.pauseAt(Date.now() + 30_000);
    await page.hover(".row");
    stage.stuck("shop/d");
    await stage.until(page, "#count-problems b", "4");
    expect([await page.title(), await rowsOf(page)]).toEqual(["4 problems - Stalewatch", ["b", "c"]]);
    const isClipped = await page.locator("#new").evaluate((button) => button.scrollWidth > button.clientWidth);
    expect([await page.innerText("#new"), isClipped]).toEqual(["1 new finding", false]);
    await page.clock.runFor(6_000);
    expect([await rowsOf(page), await page.isVisible("#new")]).toEqual([["b", "c", "d"], false]);
  });

  test("selects exactly one namespace, and narrows the list with each word", async () => {
    const stage = await Stage.start();
    stage.stuck("ci/build");
    stage.stuck("test/smoke");
    stage.stuck("shop/export", { image: "registry.example/orders:latest" });
    stage.stuck("shop/mail");
    stage.stuck("billing/invoices", { image: "registry.example/shop/invoicing:1" });
    const page = await open(stage);
    expect(await filter(page, "shop export")).toEqual(["export"]);
    await page.fill("#q", "");
    for (const [namespace, rows] of Object.entries({ ci: ["build"], test: ["smoke"], shop: ["export", "mail"] })) {
      await page.selectOption("#namespace", namespace);
      expect(await rowsOf(page)).toEqual(rows);
    }
    await page.reload();
    await shows(page, "#problems-section .head", "2 of 5 problems");
    expect(await page.inputValue("#namespace")).toBe("shop");
    expect(await defectsOf(page)).toEqual([]);
    await page.setViewportSize({ width: 360, height: 640 });
    expect([await page.isVisible("#live"), await page.isVisible("#namespace")]).toEqual([true, true]);
  });

  test("searches the members and CronJobs that don't fit on the page", async () => {
    const stage = await Stage.start();
    const image = "registry.example/base:1";
    for (const name of names(55)) stage.stuck(`ci/${name}`, { image });
    for (const name of names(105)) stage.cronJob(`billing/${name}`);
    stage.cronJob("test/weekly");
    await stage.pass(MINUTE);
    stage.stuck("test/last", { image });
    const page = await open(stage);
    expect(await filter(page, "test/last")).toEqual([expect.stringContaining("56 Jobs")]);
    await page.fill("#q", "weekly");
    await shows(page, "#cronjobs-section", "weekly");
    await page.fill("#q", "");
    await page.selectOption("#namespace", "test");
    await stage.until(page, ".row", /last\s+Job in test,/);

    await visit(page, `${stage.url}?finding=test/Job/last/image-pull`);
    expect([await page.innerText("#banner"), await page.innerText(".members")]).toEqual([
      "",
      expect.stringContaining("last Job in test"),
    ]);
  });

  test("never says that all is clear while a failing object can't be read, even after a restart", async () => {
    const stateDir = folderOf({});
    const stage = await Stage.start(() => ({ stateDir }));
    stage.failingWidget("shop/api", "the backend is gone");
    const page = await open(stage);
    await shows(page, ".answer h1", "Widget shop/api is failing");
    stage.cluster.faults.failRequests({ match: { resource: "widgets" }, status: 503 });
    stage.cluster.faults.breakWatches(widgets);
    await stage.pass(3 * MINUTE);
    await stage.until(page, "#objects-section", "last seen at");
    expect(await page.innerText(".answer h1")).toContain("Widget shop/api is failing");
    await stage.sidecar.stop();
    await stage.startSidecar({ stateDir });
    await visit(page, stage.url);
    expect(await page.innerText(".answer h1")).toContain("Widget shop/api is failing");
  });

  test("says that it doesn't know while a type is slow to list, and then that nothing is stuck", async () => {
    const stage = await Stage.start();
    await stage.sidecar.stop();
    const slow = stage.cluster.faults.slowRequests({ match: { resource: "widgets" }, ms: 8_000 });
    await stage.startSidecar({});
    await stage.pass(4_000);
    const page = await visit(await newTab(browser, {}, /net::ERR_/), stage.url);
    expect(await page.innerText(".answer")).toMatch(/Unknown.*widgets.example.com/s);
    slow.stop();
    await stage.until(page, ".answer h1", "Nothing is stuck");
  });

  test("counts failing objects, and describes only those in the selected namespace", async () => {
    const stage = await Stage.start();
    for (const name of names(125))
      stage.failingWidget(`ci/${name}`, `no runner for ${"x".repeat(name.length % 3)} ${name}`, 5);
    for (const name of names(14)) stage.failingWidget(`billing/${name}`, "the ledger is locked", 4);
    for (const name of names(140))
      stage.cluster.objects.create(widgets, {
        metadata: { namespace: "test", name },
        status: { observedGeneration: 1 },
      });
    stage.failingWidget("shop/api", "the backend is gone");
    const page = await open(stage);
    await stage.until(page, "#count-objects b", "140");
    await page.selectOption("#namespace", "shop");
    await stage.until(page, ".row", /Widget shop\/api is failing.*the backend is gone/s);
    expect(await page.innerText("#objects-section")).not.toMatch(/more|no runner/);
    await page.selectOption("#namespace", "billing");
    await stage.until(page, ".row", /14 Widget objects are failing.*the ledger is locked/s);
    expect(await page.locator("#objects-section .command").count()).toBe(14);
    await page.selectOption("#namespace", "ci");
    await stage.until(page, "#objects-section", "And 25 more");
  });

  test("describes a shared cause by a Job in the selected namespace, and counts the Jobs behind a row", async () => {
    const stage = await Stage.start();
    const image = "registry.example/base:1";
    for (const key of ["ci/build", "ci/lint", "shop/export", "shop/mail"]) stage.stuck(key, { image });
    for (const name of ["x7k2p", "b9w4z", "q5m8t"])
      stage.stuck(`test/bulk-${name}`, { image: "bulk:1", metadata: { generateName: "bulk-" } });
    const page = await open(stage);
    await page.selectOption("#namespace", "shop");
    await stage.until(page, ".row", /2 Jobs.*in shop,.*-n shop/s);
    await page.selectOption("#namespace", "test");
    await stage.until(page, ".row", /bulk-\*\s+3 Jobs in test/);
  });

  test("finds a Job that isn't displayed while it's paused", async () => {
    const stage = await Stage.start();
    for (const name of names(55)) stage.stuck(`ci/${name}`, { image: "registry.example/base:1" });
    await stage.pass(MINUTE);
    stage.stuck("ci/last", { image: "registry.example/base:1" });
    const page = await open(stage);
    await page.click("#pause");
    await page.fill("#q", "ci/last");
    await stage.until(page, ".row", "56 Jobs");
    expect(await page.innerText("#live")).toContain("Paused");
  });

  test.for([true, false])("says that it isn't live only if its script fails to load: %s", async (fails) => {
    const stage = await Stage.start();
    const page = await newTab(browser, {}, /net::ERR_/);
    if (fails) await page.route(/page\.js/, (route) => route.abort());
    await page.goto(stage.url);
    await page.evaluate("document.getAnimations().forEach((animation) => animation.finish())");
    await expect.poll(() => page.isVisible("#frozen .banner")).toBe(fails);
  });

  test("shows the phases of a workload's problem as one, which the link of each opens", async () => {
    const stage = await Stage.start(() => ({ keepLogs: true }));
    stage.failed("shop/other");
    await stage.pass(MINUTE);
    const metadata = stage.cronJob("shop/backup");
    for (const run of ["backup-1", "backup-2"]) {
      stage.failed(`shop/${run}`, { metadata, log: "ERROR: the bucket is gone\n" });
      await stage.pass(MINUTE);
    }
    stage.stuck("shop/backup-3", { metadata });
    const page = await open(stage);
    expect(await rowsOf(page)).toEqual(["backup"]);
    expect(await page.innerText(".row")).toMatch(/backup-3:1 cannot be pulled/);
    for (const check of ["job-failed", "image-pull"]) {
      await visit(page, `${stage.url}?finding=shop/CronJob/backup/${check}`);
      expect(await page.innerText("#banner")).toBe("");
      expect(await page.innerText(".detail")).toMatch(/cannot be pulled.*backup-2.*No success in 2 runs/s);
    }
  });

  test("goes back from a filter to the previous list at its position, or to the open finding", async () => {
    const stage = await Stage.start();
    for (const name of names(24)) stage.stuck(`shop/${name}`);
    const page = await open(stage);
    await page.evaluate(() => scrollTo(0, 500));
    await page.keyboard.type("/shard-17");
    expect(await rowsOf(page)).toEqual(["export-shard-17"]);
    await page.goBack();
    await page.waitForFunction(() => scrollY === 500);
    expect([(await rowsOf(page)).length, await page.inputValue("#q")]).toEqual([23, ""]);

    await page.getByRole("link", { name: "export-shard-20" }).click();
    await page.keyboard.type("/nothing");
    await page.goBack();
    await shows(page, ".detail h1", "export-shard-20");
  });

  test("has one total for Jobs, controllers and caches, also while filtering", async () => {
    const stage = await Stage.start((cluster) => {
      const target = new FakeTarget(cluster.clock);
      target.store({ group: "batch", resource: "jobs", value: cluster.currentVersion() });
      return { targets: [target.as("invoicer", "all")] };
    });
    await stage.pass(20_000);
    stage.stuck("shop/export");
    stage.failed("shop/import");
    const metadata = { name: "cart", namespace: "shop" };
    stage.cluster.objects.create(resources.deployments, { metadata, spec: { replicas: 1 } });
    for (const patch of [{ status: { observedGeneration: 1 } }, { spec: { replicas: 2 } }]) {
      await stage.pass();
      stage.cluster.objects.patch(resources.deployments, metadata, patch);
    }
    await stage.pass(10 * MINUTE);
    const page = await open(stage);
    expect([await page.title(), await page.innerText("#count-problems b"), (await rowsOf(page)).length]).toEqual([
      "4 problems - Stalewatch",
      "4",
      3,
    ]);
    expect(await defectsOf(page)).toEqual([]);
    expect(await filter(page, "invoicer")).toEqual(["The cache of jobs.batch in invoicer has stalled"]);
    expect(await page.innerText("#problems-section .head")).toContain("1 of 4 problems");
  });

  test("opens the remaining Job from the link to a cause that is no longer shared", async () => {
    const stage = await Stage.start();
    for (const key of ["shop/export", "billing/invoices"]) stage.stuck(key, { image: "registry.example/base:1" });
    const page = await open(stage);
    await page.click(".answer a.open");
    expect(page.url()).toContain("finding=cause/");
    stage.remove("shop/export");
    await stage.pass(10_000);
    await page.reload();
    await stage.until(page, ".detail h1", "Job invoices is stuck");
    expect(await page.innerText("#banner")).toBe("");
  });

  test("has the same verdict as the CLI, and leads with the same problem", async () => {
    const stage = await Stage.start();
    const page = await open(stage);
    const cli = async (): Promise<readonly [number, string[]]> => {
      const terminal = memoryTerminal();
      const code = await main(["jobs", "--sidecar", stage.url, "--exit-code"], { terminal });
      return [code, [...new Set(terminal.stdout().match(/import-48210|older|newer/g))]];
    };
    expect([await cli(), await page.getAttribute("#app", "data-conclusion")]).toEqual([[0, []], "fine"]);
    for (const name of ["older", "newer"]) {
      stage.stuck(`shop/${name}`);
      await stage.pass(MINUTE);
    }
    stage.failed("shop/import-48210");
    await stage.pass(MINUTE);
    stage.succeeded("shop/import-48377");
    await stage.until(page, ".answer", /import-48210.*a later run succeeded/s);
    expect([await cli(), await rowsOf(page)]).toEqual([
      [10, ["import-48210", "older", "newer"]],
      ["older", "newer"],
    ]);
    for (const name of ["older", "newer"]) stage.remove(`shop/${name}`);
    await stage.until(page, "#count-problems b", "1");
    expect([await cli(), await page.getAttribute("#app", "data-conclusion")]).toEqual([
      [10, ["import-48210"]],
      "problem",
    ]);
  });

  test("gives no all-clear between two stale caches", async () => {
    const stage = await Stage.start();
    const page = await open(stage);
    stage.cluster.faults.halfOpen();
    stage.stuck("shop/export");
    const verdicts: string[] = [];
    while (verdicts.at(-1) !== "problem" && verdicts.length < 200) {
      await stage.pass();
      // Rendering on the server gives the verdict of exactly this moment.
      verdicts.push(/data-conclusion="(\w+)"/.exec((await stage.sidecar.get("status", "/")).body)?.[1] ?? "");
      if (verdicts.indexOf("unknown") !== verdicts.length - 1) continue;
      await page.reload();
      await shows(page, ".answer .state-line", "Unknown");
      await shows(page, "#banner", "not up to date");
    }
    expect(verdicts.filter((verdict, index) => verdict !== verdicts[index - 1])).toEqual([
      "fine",
      "unknown",
      "problem",
    ]);
    stage.remove("shop/export");
    await stage.until(page, ".answer .state-line", "All clear");
  });

  test("finds a log line and a silenced Job", async () => {
    const stage = await Stage.start(() => ({ keepLogs: true }));
    stage.failed("shop/import", { log: "ERROR: unknown currency XAU\n" });
    stage.stuck("shop/legacy", { metadata: { annotations: { "stalewatch.dev/silence": "image-pull=2999-12-31" } } });
    const page = await open(stage);
    expect(await filter(page, "currency xau")).toEqual(["import"]);
    expect(await filter(page, "legacy")).toEqual(["legacy"]);
    expect(await page.isVisible(".row:has-text('silenced')")).toBe(true);
  });

  test("shows the new scope after the sidecar restarts", async () => {
    const stage = await Stage.start();
    const page = await open(stage);
    expect(await page.innerText("#namespace option:checked")).toBe("All namespaces");
    const statusBindAddress = new URL(stage.url).host;
    await stage.sidecar.stop();
    await stage.startSidecar({ namespaces: ["shop"], statusBindAddress });
    await stage.until(page, "#namespace option:checked", "shop");
    stage.stuck("shop/export");
    await stage.until(page, "#count-problems b", "1");
    expect(await page.locator("#namespace").evaluate((list: HTMLSelectElement) => list.selectedIndex)).toBe(0);
  });

  test("says that it isn't live if no event ever arrives, and still follows links", async () => {
    const stage = await Stage.start();
    for (const name of ["export", "mail"]) stage.stuck(`shop/${name}`);
    await stage.pass(10_000);
    const page = await newTab(browser, {}, /net::ERR_/);
    await page.clock.install();
    await page.route(/api\/v1\/events/, () => {});
    await page.goto(`${stage.url}#finding=shop/Job/mail/image-pull`);
    await page.clock.runFor(8_000);
    await shows(page, ".detail h1", "Job mail is stuck");
    await shows(page, "#banner", "This page is not live");
    expect(await page.innerText("#live")).toContain("Not live");
    await page.getByRole("link", { name: "Back" }).click();
    await shows(page, ".answer h1", "Job export is stuck");
    await page.unrouteAll();
    await page.clock.runFor(6_000);
    await expect.poll(() => page.innerText("#banner"), { timeout: 60_000 }).toBe("");
  });
});
