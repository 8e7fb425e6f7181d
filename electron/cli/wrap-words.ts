/** Lines that end between words, for a terminal of so many columns; what follows keeps the indentation of its line. */
const COLOURS = /\0?\u001b\[[\d;]*m/gu;

/** @param columns 0 on a terminal whose size nobody has set */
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
