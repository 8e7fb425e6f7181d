/** Word-wraps text to the terminal width. Continuation lines keep the indentation of the original line. */
const COLOURS = /\0?\u001b\[[\d;]*m/gu;

/** @param columns terminal width; 0 if the size is unknown, which disables wrapping */
export function wrapWords(text: string, columns = Infinity): string {
  return text
    .split('\n')
    .map((line) => wrapLine(line, columns || Infinity))
    .join('\n');
}

function wrapLine(line: string, columns: number): string {
  if (widthOf(line) <= columns) return line;
  const indentation = /^ */u.exec(line)?.[0] ?? '';
  const lines: string[] = [];
  let open = indentation;
  for (const word of line.slice(indentation.length).split(' ')) {
    const longer = open === indentation ? `${open}${word}` : `${open} ${word}`;
    if (widthOf(longer) <= columns || open === indentation) open = longer;
    else {
      lines.push(open);
      open = `${indentation}${word}`;
    }
  }
  return [...lines, open].join('\n');
}

function widthOf(text: string): number {
  return [...text.replace(COLOURS, '')].length;
}
