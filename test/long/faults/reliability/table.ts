/** A Markdown table. The first row is the header. */
export type Table = (readonly string[])[];

/** Prints the table as Markdown. docs/evidence.md states its worst values. */
export function printTable([header = [], ...rows]: Table): void {
  const lines = [header, header.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`);
  console.log(`${lines.join("\n")}\n`);
}
