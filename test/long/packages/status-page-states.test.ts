import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ruleFile } from "../../../src/alerting/index.ts";
import {
  clusterTools,
  Daemon,
  DelayingProxy,
  describeReal,
  eventually,
  freePort,
  packedProduct,
  requireTool,
} from "../../real/harness/index.ts";
import {
  announcementAfter,
  clipboardOf,
  defectsOf,
  focusedText,
  newTab,
  PHONE,
  shows,
  startBrowser,
  visit,
} from "../../real/status-page/browser.ts";
import { PageCluster, RIGHT_TO_LEFT, SCRIPT } from "../../real/status-page/states.ts";

const states = new PageCluster();
let browser: Browser;
/** Addresses of sidecars that several tests use. */
const urls = { shop: "", stalled: "", everything: "" };

async function open(url: string): Promise<Page> {
  return visit(await newTab(browser), url);
}

/** Creates a namespace and its sidecar. With `text`, a Job also fails, and all messages contain the text. */
async function watched(name: string, jobs: readonly string[], text?: string): Promise<string> {
  const namespace = await states.namespace(name, jobs, text);
  if (text) await states.fail(namespace, text.repeat(50));
  return states.sidecar({ namespaces: [name] });
}

/** Checks the first page, and its first finding if it has one. Uses only the keyboard. */
async function expectUsable(page: Page, headline: string | RegExp): Promise<void> {
  await shows(page, "h1", headline);
  expect(await defectsOf(page)).toEqual([]);
  if ((await page.locator(".answer a.open").count()) === 0) return;
  await page.keyboard.press("j");
  await page.keyboard.press("Enter");
  await shows(page, ".detail h1:focus", headline);
  expect(await defectsOf(page)).toEqual([]);
  await page.keyboard.press("Escape");
  expect(await focusedText(page)).toBe("Evidence and next steps");
}

/** Returns the compressed bytes of everything that the page loads until it is live. */
async function bytesOf(url: string): Promise<number> {
  const page = await open(url);
  const bytes = await page.evaluate(async () => {
    await (await fetch("api/v1/events?once")).text();
    await new Promise((resolve) => setTimeout(resolve, 200));
    return (performance.getEntries() as PerformanceResourceTiming[])
      .map((entry) => entry.encodedBodySize)
      .filter(Boolean);
  });
  console.log(`${await page.title()}: ${bytes.join(" + ")} bytes`);
  expect(bytes).toHaveLength(4);
  return bytes.reduce((sum, one) => sum + one);
}

/** Starts nginx with the configuration in docs/status-page.md, and TLS. */
async function startIngress(upstream: string, more = ""): Promise<AsyncDisposable & { url: string }> {
  const { directory, authority } = states.cluster;
  const { certFile, keyFile } = authority.issue("ingress");
  const port = await freePort();
  const server = (/```nginx\n(.*?)```/s.exec(readFileSync("docs/status-page.md", "utf8"))?.[1] ?? "")
    .replace("8080;", `127.0.0.1:${port} ssl; ssl_certificate ${certFile}; ssl_certificate_key ${keyFile}; ${more}`)
    .replace("/etc/stalewatch", directory)
    .replace("http://127.0.0.1:8083/", upstream);
  writeFileSync(join(directory, "htpasswd"), "on-call:{PLAIN}test\n");
  writeFileSync(
    join(directory, "nginx.conf"),
    `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ${server} }`,
  );
  const nginx = new Daemon({
    name: "nginx",
    command: requireTool("nginx"),
    directory,
    args: ["-p", directory, "-c", "nginx.conf", "-e", "stderr"],
  });
  await nginx.whenReady(async () => (await fetch(`http://127.0.0.1:${port}`)).status === 400);
  return Object.assign(nginx, { url: `https://ops.example.com:${port}/stalewatch` });
}

function screenshotFolder(): string {
  return process.env["SCREENSHOTS"] ?? states.cluster.directory;
}

const LOGIN = { ignoreHTTPSErrors: true, httpCredentials: { username: "on-call", password: "test" } };

function alertLink(statusUrl: string, alert: string, labels: Readonly<Record<string, string>>): string {
  const rule = ruleFile({ statusUrl })
    .groups.flatMap(({ rules }) => rules)
    .find((other) => other.alert === alert);
  // None of these alerts has a `work_name`, which is the only optional part.
  const template = (rule?.annotations?.["status_url"] ?? "").replaceAll(/\{\{ with .*?\{\{ end \}\}/g, "");
  return template.replaceAll(/\{\{ \$labels\.(\w+) \| urlquery \}\}/g, (_, name: string) =>
    (labels[name] ?? "").replaceAll(" ", "+"),
  );
}

describeReal("the status page", [...clusterTools, "chromium", "nginx"], () => {
  beforeAll(async () => {
    [browser] = await Promise.all([startBrowser(), states.start()]);
    // These states take a minute, so they begin first.
    const billing = await states.stalledController();
    urls.stalled = await states.sidecar({ namespaces: ["default"], targets: [billing] });
    urls.everything = await states.sidecar({
      namespaces: ["shop", "policy", "ops"],
      targets: [billing],
    });
    await states.breakWebhook("policy", 40);
    const ops = await states.namespace("ops", ["backup-once"]);
    await states.addCronJob(ops, "backup-etcd", "* * * * *");
    await states.addCronJob(ops, "backup-of-the-month-end-ledger-for-all-subsidiaries", "30 4 1 * *");
    urls.shop = await states.shop();
  });
  afterAll(async () => {
    await browser?.close();
    await states[Symbol.asyncDispose]();
  });

  describe("is accessible, fits every screen and logs nothing", () => {
    const long = "w".repeat(63);
    test.each([
      ["when healthy", () => states.sidecar({ namespaces: ["ops"] }), "Nothing is stuck"],
      ["in an empty cluster", () => watched("empty", []), "Nothing is stuck"],
      ["with one finding", () => watched("one", ["export"]), /Job export .*image/],
      [
        "with names of 63 characters",
        () => watched(long, [long, "m".repeat(63)], long),
        "Job import-partners has failed",
      ],
      [
        "with one cause for 40 objects",
        () => states.sidecar({ namespaces: ["policy"] }),
        /40 Jobs .*policy.example.com/,
      ],
    ])("%s", async (_, start, headline) => expectUsable(await open(await start()), headline));

    test.each([
      ["script", SCRIPT, SCRIPT],
      ["right-to-left", RIGHT_TO_LEFT, RIGHT_TO_LEFT.slice(1)],
    ])("with %s text", async (name, text, visible) => {
      const page = await open(await watched(name, ["export-1", "export-2"], text));
      for (const place of [".why", ".what"]) await shows(page, place, visible);
      await expectUsable(page, "has failed");
      await page.fill("#q", `${text}!`);
      await shows(page, ".empty", visible);
      await page.fill("#q", "");
      expect(await page.locator("body script, img, [onclick]").count()).toBe(0);
      expect(await page.content()).not.toContain("\u202e");
    });

    test("when the sidecar has lost the API server", async () => {
      await using proxy = await DelayingProxy.start(states.cluster, { resource: [], delayMs: 0 });
      const page = await open(await states.sidecar({ namespaces: ["ops"] }, proxy.server));
      await shows(page, "h1", "Nothing is stuck");
      proxy.refuse(503);
      await shows(page, ".why", /Requests to http\S+ fail: .*503/s);
      await shows(page, "#live", "Not live");
      await expectUsable(page, /API server .*unavailable/);
      expect(await page.innerText("#banner")).toBe("");
    });

    test("with a stalled cache", async () => {
      await expectUsable(await open(urls.stalled), /jobs.batch.*billing.*stalled/);
    });

    test("with everything at once, as in the screenshots", async () => {
      const page = await open(urls.everything);
      await shows(page, ".table", "stalled");
      const folder = screenshotFolder();
      await page.screenshot({ path: `${folder}/status-desktop.png`, fullPage: true });
      await page.emulateMedia({ colorScheme: "dark", reducedMotion: "reduce" });
      await (
        await open(`${urls.everything}?finding=shop/Job/export-orders/image-pull`)
      ).screenshot({ path: `${folder}/status-finding.png`, fullPage: true });
      await shows(page, "#app", "40 Jobs");
      await expectUsable(page, await page.innerText("h1"));
      for (const counter of await page.locator(".counters li a").all()) {
        await counter.press("Enter");
        await counter.and(page.locator('[aria-current="true"]:focus')).waitFor();
        expect(await defectsOf(page)).toEqual([]);
      }
      expect(await bytesOf(urls.everything)).toBeLessThan(40_000);
    });

    test("with 500 findings", async () => {
      // A padded number names a shard, whereas Jobs that differ only in another long number would share a row.
      const shards = Array.from({ length: 500 }, (_, index) => `export-shard-${String(index).padStart(4, "0")}`);
      const url = await watched("many", shards);
      const page = await open(url);
      await shows(page, "#count-stuck", "500 warnings");
      await expectUsable(page, "is stuck");
      await page.getByRole("link", { name: "Show all problems" }).press("Enter");
      await page.locator(".row").nth(499).waitFor();
      expect(await bytesOf(url)).toBeLessThan(40_000);
    });

    test(
      "in the demo, which prints its address first and ends as in the screenshots",
      { timeout: 300_000 },
      async () => {
        const args = [packedProduct().bin, "demo", "--for=10m"];
        await using demo = new Daemon({
          name: "demo",
          command: process.execPath,
          args,
          directory: states.cluster.directory,
        });
        const page = await open(
          await eventually("the address", () => /^Status page: (\S+)/.exec(readFileSync(demo.log, "utf8"))?.[1]),
        );
        await shows(page, "#targets-section", "billing");
        await eventually("the last scene", () => demo.tail().includes("export KUBECONFIG"), { timeoutMs: 240_000 });
        // The open page has followed the restart of the sidecar.
        await shows(page, "#controllers-section", "Backup shop/orders");
        await shows(page, ".table", /lagging/);
        expect(await page.title()).toMatch(/^\d+ problems/);
        await page.emulateMedia({ colorScheme: "dark", reducedMotion: "reduce" });
        await page.screenshot({ path: `${screenshotFolder()}/status-demo.png` });
        await page.keyboard.press("p");
        expect(await defectsOf(page)).toEqual([]);
        await page.close();
      },
    );
  });

  test("leads from an alert to the command in two taps on a phone, through an ingress with a login", async () => {
    await using ingress = await startIngress(urls.everything);
    const stranger = await newTab(
      browser,
      { ...LOGIN, httpCredentials: { username: "on-call", password: "wrong" } },
      /401|404/,
    );
    expect((await stranger.goto(`${ingress.url}/`))?.status()).toBe(401);
    const owner = { namespace: "shop", owner_kind: "Job", owner_name: "export-orders", check: "image-pull" };
    for (const [link, command] of [
      [alertLink(ingress.url, "StalewatchJobStuck", owner), "kubectl -n shop get pod export-orders-"],
      [
        alertLink(ingress.url, "StalewatchJobsBlocked", { cause: "webhook policy.example.com" }),
        "kubectl get validatingwebhook",
      ],
    ]) {
      const page = await newTab(browser, { ...PHONE, ...LOGIN });
      await page.setContent(`<a href="${link}">The alert</a>`);
      await page.tap("a");
      await shows(page, "#live", "Live");
      expect((await page.locator(".detail .copy").first().boundingBox())?.y).toBeLessThan(700);
      expect(await announcementAfter(page, () => page.tap(".detail .copy"))).toBe("Command copied");
      expect(await clipboardOf(page)).toContain(command);
      await page.close();
    }
  });

  test("updates through a proxy that buffers the stream", async () => {
    await using ingress = await startIngress(
      urls.shop,
      "proxy_ignore_headers X-Accel-Buffering; proxy_buffer_size 1m; proxy_buffers 4 1m;",
    );
    const page = await newTab(browser, LOGIN);
    await Promise.all([page.waitForRequest(/once$/), visit(page, `${ingress.url}/`)]);
    await page.waitForResponse(/once$/);
    expect(await page.innerText("#live")).toContain("Live");
    await page.close();
  });
});
