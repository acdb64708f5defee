// Draws dashboards in Chromium, with the libraries of Grafana that are under Apache-2.0. The folder page/ runs in the browser.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { type Browser, chromium, type Page } from "playwright-core";
import type { Choices, Dashboard, Reading, Series, View } from "./dashboard.ts";
import { SCREEN } from "./layout.ts";
import { undrawnOptions } from "./options.ts";

export interface Programs {
  readonly chromium: string;
  /** The folder in which the dependencies of package.json are installed. */
  readonly libraries: string;
}

export interface DrawOptions {
  /** The URL of Prometheus. */
  readonly prometheus: string;
  /** The length of the time range. */
  readonly minutes: number;
  /** Its end, in seconds since the epoch. Defaults to now. */
  readonly to?: number;
  /** The setting "Scrape interval" of Grafana's data source. Defaults to 15, as there. */
  readonly scrapeSeconds?: number;
  /** Other variables keep their defaults. */
  readonly choices?: Choices;
  /** Opens all rows, and draws the whole dashboard instead of its first screen. */
  readonly isUnfolded?: boolean;
}

export interface Drawing {
  readonly png: Buffer;
  readonly readings: readonly Reading[];
}

/** No request leaves the browser: the tool answers all of them. */
const ORIGIN = "http://dashboards.test";
/** Chromium would neither lay out nor paint a table that is out of view. */
const STYLE = "body { margin: 0 } * { content-visibility: visible !important }";
const HTML = `<!doctype html><meta charset="utf-8"><link rel="stylesheet" href="main.css">
<style>${STYLE}</style><body><main></main><script src="main.js"></script>`;

/** A tab that draws one dashboard at a time. */
export class Easel implements AsyncDisposable {
  readonly #browser: Browser;
  readonly #page: Page;
  readonly #errors: Error[] = [];
  #prometheus = "";

  private constructor(browser: Browser, page: Page) {
    this.#browser = browser;
    this.#page = page;
  }

  static async open(programs: Programs): Promise<Easel> {
    const bundle = await bundlePage(programs.libraries);
    await using opened = new AsyncDisposableStack();
    const browser = opened.use(await chromium.launch({ executablePath: programs.chromium }));
    const page = await browser.newPage({ viewport: SCREEN, locale: "en-US", timezoneId: "UTC" });
    const easel = new Easel(browser, page);
    page.setDefaultTimeout(180_000);
    page.on("pageerror", (error) => easel.#errors.push(error));
    await page.exposeFunction("askPrometheus", (api: string, form: Record<string, string>) => easel.#ask(api, form));
    await page.route("**/*", (route) => {
      const { pathname } = new URL(route.request().url());
      if (pathname === "/") return route.fulfill({ contentType: "text/html", body: HTML });
      const path = fileOf(pathname, bundle, programs.libraries);
      return existsSync(path) ? route.fulfill({ path }) : route.fulfill({ status: 404 });
    });
    await page.goto(ORIGIN);
    opened.move();
    return easel;
  }

  /** Rejects if the dashboard has an option that the tool does not draw, or a query that Prometheus refuses. */
  async draw(dashboard: Dashboard, options: DrawOptions): Promise<Drawing> {
    const undrawn = undrawnOptions(dashboard);
    if (undrawn.length > 0) {
      throw new Error(
        `cannot draw these options of ${dashboard.uid}: add them to tools/grafana\n${undrawn.join("\n")}`,
      );
    }
    const { minutes, to = Math.floor(Date.now() / 1_000), scrapeSeconds = 15, choices = {} } = options;
    const { isUnfolded = false } = options;
    const view: View = { dashboard, choices, from: to - minutes * 60, to, scrapeSeconds, isUnfolded };
    this.#prometheus = options.prometheus;
    const readings = await this.#page.evaluate<Reading[]>(`drawDashboard(${JSON.stringify(view)})`);
    const png = await this.#page.screenshot({ fullPage: isUnfolded });
    const errors = this.#errors.splice(0);
    if (errors.length > 0) throw new AggregateError(errors, `cannot draw ${dashboard.uid}: ${errors.join(", ")}`);
    return { png, readings };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#browser.close();
  }

  async #ask(api: string, form: Record<string, string>): Promise<readonly Series[]> {
    const body = new URLSearchParams(form);
    const response = await fetch(`${this.#prometheus}/api/v1/${api}`, { method: "POST", body });
    const { data, error } = (await response.json()) as {
      data?: { resultType: string; result: unknown };
      error?: string;
    };
    if (!data) throw new Error(`Prometheus refuses ${form["query"]}: ${error}`);
    if (data.resultType === "scalar") return [{ metric: {}, value: data.result as [number, string] }];
    return data.result as Series[];
  }
}

function fileOf(pathname: string, bundle: string, libraries: string): string {
  const modules = join(libraries, "node_modules");
  if (pathname.endsWith(".svg")) return join(modules, "@grafana/ui/dist/public", pathname.replace(/.*\/img\//, "img/"));
  if (!pathname.endsWith(".woff2")) return join(bundle, pathname);
  return join(modules, `@fontsource/inter/files/inter-latin-${pathname.includes("Medium") ? 500 : 400}-normal.woff2`);
}

/** Returns the folder with the script and the styles of the page. It is kept beside the libraries until a source changes. */
async function bundlePage(libraries: string): Promise<string> {
  const here = import.meta.dirname;
  const sources = globSync(["*.ts", "page/*"], { cwd: here }).toSorted();
  const hash = createHash("sha256");
  for (const source of sources) hash.update(readFileSync(join(here, source)));
  const bundle = join(libraries, "bundles", hash.digest("hex"));
  if (existsSync(bundle)) return bundle;
  mkdirSync(dirname(bundle), { recursive: true });
  const unfinished = mkdtempSync(`${bundle}-`);
  const modules = join(libraries, "node_modules");
  const flags = ["--bundle", "--jsx=automatic", "--external:monaco-editor", "--log-level=error", "--tsconfig-raw={}"];
  const constants = ['--define:process.env.NODE_ENV="production"', "--define:global=window"];
  await promisify(execFile)(
    join(modules, ".bin/esbuild"),
    [join(here, "page/main.tsx"), `--outdir=${unfinished}`, ...flags, ...constants],
    { env: { ...process.env, NODE_PATH: modules } },
  );
  if (!existsSync(bundle)) renameSync(unfinished, bundle);
  return bundle;
}
