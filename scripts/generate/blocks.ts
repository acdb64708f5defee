/** Returns a page with new content between its marks `NAME:begin` and `NAME:end`. */
export function withBlock(page: string, name: string, content: string): string {
  const block = new RegExp(`(<!-- ${name}:begin -->\\n).*?(<!-- ${name}:end -->)`, "s");
  if (!block.test(page)) throw new Error(`a page lacks the marks ${name}:begin and ${name}:end`);
  return page.replace(block, (_all, begin: string, end: string) => `${begin}\n${content}\n\n${end}`);
}
