import axe from "axe-core";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { expect, onTestFinished } from "vitest";
import { requireTool } from "../harness/index.ts";

const DESKTOP = { width: 1_440, height: 900 } as const;
export const PHONE: BrowserContextOptions = { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true };

export function startBrowser(): Promise<Browser> {
  const args = ["--no-proxy-server", "--host-resolver-rules=MAP *.example.com 127.0.0.1"];
  return chromium.launch({ executablePath: requireTool("chromium"), args });
}

/** Opens a tab for the current test, which fails if the console has other messages than the expected ones. */
export async function newTab(browser: Browser, options: BrowserContextOptions = {}, expected?: RegExp): Promise<Page> {
  const page = await browser.newPage({
    viewport: DESKTOP,
    permissions: ["clipboard-read", "clipboard-write"],
    ...options,
  });
  const messages: string[] = [];
  page.on("console", (message) => messages.push(message.text()));
  page.on("pageerror", (error) => messages.push(String(error)));
  page.on("dialog", (dialog) => messages.push(dialog.message()));
  onTestFinished(async () => {
    await page.close();
    expect(messages.filter((message) => !expected?.test(message))).toEqual([]);
  });
  return page;
}

export async function visit(page: Page, url: string): Promise<Page> {
  await page.goto(url);
  await shows(page, "#live", "Live");
  return page;
}

export function shows(page: Page, selector: string, hasText: string | RegExp): Promise<void> {
  return page.locator(selector, { hasText }).first().waitFor({ state: "attached", timeout: 100_000 });
}

/** Returns the first announcement that follows the action. The page removes it after a moment, so waiting for it afterwards can be too late. */
export async function announcementAfter(page: Page, action: () => Promise<void>): Promise<string | null> {
  const observation = await page.locator("#announcement").evaluateHandle((region) => ({
    text: new Promise<string | null>((resolve) => {
      new MutationObserver(() => resolve(region.textContent)).observe(region, { childList: true });
    }),
  }));
  await action();
  return observation.evaluate(({ text }) => text);
}

export function focusedText(page: Page): Promise<string> {
  return page.locator(":focus").innerText();
}

export function clipboardOf(page: Page): Promise<string> {
  return page.evaluate(() => navigator.clipboard.readText());
}

const SCREENS = [
  { ...DESKTOP, colorScheme: "light", hasAxe: true },
  // A desktop at 200 % zoom, and the narrowest screen with columns.
  { width: 640, height: 400, colorScheme: "light", hasAxe: false },
  { width: 801, height: 600, colorScheme: "light", hasAxe: false },
  { width: 390, height: 844, colorScheme: "light", hasAxe: false },
  { width: 320, height: 640, colorScheme: "dark", hasAxe: true },
] as const;

/** Returns the violations that axe reports, the screens on which the page scrolls sideways, and text that leaves its cell. Opens all folded lists. */
export async function defectsOf(page: Page): Promise<readonly string[]> {
  const defects: string[] = [];
  if (await page.evaluate("!window.axe")) await page.evaluate(axe.source);
  await page.evaluate(() => document.querySelectorAll("details").forEach((list) => (list.open = true)));
  for (const { width, height, colorScheme, hasAxe } of SCREENS) {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    const used = await page.evaluate(() => document.documentElement.scrollWidth);
    if (used > width) defects.push(`${used} px wide on a screen of ${width} px`);
    const overflowing = await page
      .locator(".counters .name, td, th")
      .evaluateAll((cells) =>
        cells.filter((cell) => cell.scrollWidth > cell.clientWidth + 1).map((cell) => cell.textContent),
      );
    defects.push(...overflowing.map((text) => `"${text}" overflows its cell at ${width} px`));
    if (!hasAxe) continue;
    const violations = await page.evaluate<axe.Result[]>(
      'axe.run({ resultTypes: ["violations"], rules: { "target-size": { enabled: true } } }).then((all) => all.violations)',
    );
    defects.push(...violations.map(({ id, nodes }) => `${id} at ${width} px: ${nodes[0]?.html}`));
  }
  await page.setViewportSize(DESKTOP);
  return defects;
}
