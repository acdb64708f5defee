// What keeps a reader from seeing the answer of a dashboard.
import type { Reading } from "./dashboard.ts";

const EXAMPLES = 3;

/** Returns the cut texts, the hidden columns, and the legends that are cut, read alike or repeat a word, each in one line per panel. */
export function flawsOf(readings: readonly Reading[]): string[] {
  return readings.flatMap(({ title, cutTexts, hiddenColumns, legends, visibleLegends }) => [
    ...lineOf(`${title}: cuts`, cutTexts),
    ...lineOf(`${title}: hides the column`, hiddenColumns),
    ...lineOf(
      `${title}: cuts the legend`,
      visibleLegends.filter((text) => text.endsWith("…")),
    ),
    ...lineOf(`${title}: has several legends that read`, repeatedIn(visibleLegends)),
    ...lineOf(`${title}: repeats a word in`, legends.filter(repeatsWord)),
  ]);
}

function repeatedIn(texts: readonly string[]): string[] {
  return [...new Set(texts.filter((text, index) => texts.indexOf(text) < index))];
}

function lineOf(flaw: string, texts: readonly string[]): string[] {
  const examples = texts.slice(0, EXAMPLES).map((text) => `"${text}"`);
  const more = texts.length > EXAMPLES ? ` and ${texts.length - EXAMPLES} more` : "";
  return texts.length === 0 ? [] : [`${flaw} ${examples.join(", ")}${more}`];
}

/** How much of the first screen has no panel with data, from 0 to 1. A panel that explains why it is empty has none. */
export function emptyShareOf(firstScreen: readonly Reading[]): number {
  return firstScreen.reduce((rest, { isEmpty, shareOfScreen }) => (isEmpty ? rest : rest - shareOfScreen), 1);
}

/** The flaws, and what is none but worth a look: empty panels, and rows that need scrolling. */
export function reportOf(readings: readonly Reading[]): string {
  const empty = readings.filter(({ isEmpty }) => isEmpty);
  const scrolling = readings.filter(({ rows, rowsInView }) => rowsInView < rows);
  return [
    ...flawsOf(readings).map((flaw) => `flaw   ${flaw}`),
    ...empty.map(({ text }) => `empty  ${text.trim().replaceAll(/\n+/g, ": ")}`),
    ...scrolling.map(({ title, rows, rowsInView }) => `scroll ${title}: shows ${rowsInView} of ${rows} rows`),
    `${Math.round(100 * emptyShareOf(readings))}% of the first screen has no data`,
  ].join("\n");
}

/** A name with hyphens, dots or slashes is one word, so neither "job-runner job" nor "keda/keda" repeats one. */
function repeatsWord(legend: string): boolean {
  const words = legend.toLowerCase().match(/\p{L}[\p{L}\d_./-]*/gu) ?? [];
  return new Set(words).size < words.length;
}
