/**
 * Joins sections of lines. If they exceed `most`, the longest lose their last lines and say how many.
 * @param whereAll The last line of a result that was shortened.
 */
export function fitSections(sections: readonly (readonly string[])[], most: number, whereAll: string): string[] {
  const countWith = (limit: number): number => sections.reduce((sum, { length }) => sum + Math.min(length, limit), 0);
  if (countWith(Infinity) <= most) return sections.flat();
  let limit = most;
  while (limit > 2 && countWith(limit) >= most) limit -= 1;
  const shorten = (lines: readonly string[]): readonly string[] =>
    lines.length <= limit ? lines : [...lines.slice(0, limit - 1), `  … and ${lines.length - limit + 1} more lines`];
  return [...sections.flatMap(shorten), whereAll];
}
