import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clusterTools, describeReal, pause, TcpProxy } from "./harness/index.ts";
import {
  announcementAfter,
  clipboardOf,
  defectsOf,
  focusedText,
  newTab,
  shows,
  startBrowser,
  visit,
} from "./status-page/browser.ts";
import { PageCluster } from "./status-page/states.ts";

const states = new PageCluster();
let browser: Browser;
let shopUrl: string;

async function open(url: string): Promise<Page> {
  return visit(await newTab(browser), url);
}

describeReal("the status page", [...clusterTools, "chromium"], () => {
  beforeAll(async () => {
    [browser] = await Promise.all([startBrowser(), states.start()]);
    shopUrl = await states.shop();
  });

  afterAll(async () => {
    await browser?.close();
    await states[Symbol.asyncDispose]();
  });

  test("works by keyboard", async () => {
    const page = await open(shopUrl);
    const press = async (keys: string): Promise<void> => {
      for (const key of keys.split(" ")) await page.keyboard.press(key);
    };
    const [, second = "", third = ""] = await page.locator(".row a.open").allInnerTexts();
    await press("j j j Enter");
    await shows(page, "h1:focus", second);
    expect(await announcementAfter(page, () => press("j Escape c"))).toBe("Command copied");
    expect(await focusedText(page)).toBe(third);
    expect(await clipboardOf(page)).toBe(
      await page.locator(".row", { hasText: third }).locator(".command code").innerText(),
    );
    await press("k");
    expect(await focusedText(page)).toBe(second);
    await press("/ g p u Enter");
    expect([await focusedText(page), await page.innerText("#pause"), new URL(page.url()).hash]).toEqual([
      "train-ranker",
      "Pause",
      "#q=gpu",
    ]);
    await press("Escape Alt+p ?");
    expect(await defectsOf(page)).toEqual([]);
    await press("Space Escape p");
    expect([await page.innerText("#pause"), await page.inputValue("#q")]).toEqual(["Pause", ""]);
  });

  test("keeps the focus during updates, announces new findings, and pauses", async () => {
    const namespace = await states.namespace("updates", ["export-1", "export-2"]);
    const page = await open(await states.sidecar({ namespaces: ["updates"] }));
    await page.focus(".row a.open");
    const focused = await focusedText(page);
    await namespace.createJob({}, { name: "export-3" });
    await shows(page, "#announcement", "New finding: Job export-3");
    expect([await focusedText(page), await page.locator(".row").count()]).toEqual([focused, 2]);

    await page.press("#idle-queues summary", "Enter");
    await namespace.deleteJob("Background", "export-3");
    await shows(page, "#count-stuck", "2 warnings");
    expect(await page.locator("#idle-queues[open] summary:focus").count()).toBe(1);

    await page.keyboard.press("p");
    const paused = await page.innerText("#app");
    await namespace.deleteJob("Background", "export-2");
    await pause(4_000);
    expect(await page.innerText("#app")).toBe(paused);
    await page.keyboard.press("p");
    await shows(page, "#count-stuck", "1 warning");
  });

  test("says that it is old when a port-forward falls silent, and recovers from one that breaks", async () => {
    await using forward = await TcpProxy.start({ server: shopUrl });
    const page = await newTab(browser, {}, /net::ERR_/);
    await page.clock.install();
    await visit(page, forward.server.replace("https", "http"));
    await page.route("**/events*", () => {});
    forward.halfOpen();
    await page.clock.fastForward(16_000);
    await shows(page, "#banner", /This page is \d+\ss old.*port-forward/s);
    expect(await page.title()).toBe("Old data: 4 problems - Stalewatch");
    expect(await defectsOf(page)).toEqual([]);
    await page.unrouteAll();
    forward.cut();
    await shows(page, "#live", "Live");
    expect(await page.innerText("#banner")).toBe("");
  });

  test("shows the summary and each command without JavaScript", async () => {
    const page = await newTab(browser, { javaScriptEnabled: false });
    await page.goto(shopUrl);
    expect(await page.innerText("h1")).toContain("has failed");
    expect(await page.locator("code:visible", { hasText: /^kubectl / }).count()).toBe(4);
  });

  test("counts ages by the server's clock, and copies without a permission", async () => {
    const page = await newTab(browser);
    await page.clock.install({ time: Date.now() + 3_600_000 });
    await page.addInitScript("navigator.clipboard.writeText = () => Promise.reject(new Error())");
    await visit(page, shopUrl);
    await page.clock.runFor(1_000);
    expect(await page.innerText(".answer time")).toMatch(/^\d+\s(s|min)$/);
    expect(await announcementAfter(page, () => page.click(".answer .copy"))).toBe("Command copied");
    expect(await clipboardOf(page)).toBe(await page.textContent(".answer code"));
  });

  test("rejects DNS rebinding and requests of other sites", async () => {
    const page = await newTab(browser, { bypassCSP: true }, /421|403|net::ERR_|untrustworthy|Origin-Agent-Cluster/);
    expect((await page.goto(shopUrl.replace("127.0.0.1", "attacker.example.com")))?.status()).toBe(421);
    const result = await page.evaluate(
      (url) =>
        fetch(url, { mode: "no-cors" }).then(
          () => "opened",
          () => "rejected",
        ),
      `${shopUrl}api/v1/events`,
    );
    expect(result).toBe("rejected");
  });
});
