/**
 * Minimal PDF writer for text and rectangles, using the standard printer fonts. Coordinates are in points from the top
 * left corner.
 */

/** A4 width and Letter height, so the page fits both paper sizes. */
export const PDF_PAGE = { width: 595, height: 792 } as const;

const FONTS = { plain: 'Helvetica', bold: 'Helvetica-Bold', mono: 'Courier-Bold' } as const;

export interface PdfText {
  font: keyof typeof FONTS;
  size: number;
  text: string;
}

/** Windows-1252 characters from 0x80 upwards, where Latin-1 has control characters. */
const ABOVE_LATIN = '€\0‚ƒ„…†‡ˆ‰Š‹Œ\0Ž\0\0‘’“”•–—˜™š›œ\0žŸ';

function codeOf(character: string): number | null {
  if (/^[ -~\xa0-\xff]$/u.test(character)) return character.charCodeAt(0);
  const at = character === '\0' ? -1 : ABOVE_LATIN.indexOf(character);
  return at < 0 ? null : 0x80 + at;
}

export class SimplePdf {
  /** Characters that the fonts lack. Each was rendered as a question mark. */
  readonly missing = new Set<string>();
  readonly #pages: string[][] = [[]];

  newPage(): void {
    this.#pages.push([]);
  }

  /** Draws the text spans one after another on baseline `y`. */
  text(x: number, y: number, pieces: readonly PdfText[]): void {
    const shown = pieces.map(({ font, size, text }) => `/${font} ${size} Tf <${this.#encode(text)}> Tj`);
    this.#draw(`BT ${x.toFixed(2)} ${(PDF_PAGE.height - y).toFixed(2)} Td ${shown.join(' ')} ET`);
  }

  /** Fills the rectangles as a single path to avoid seams between them. */
  rectangles(all: readonly (readonly [x: number, y: number, width: number, height: number])[]): void {
    const paths = all.map(([x, y, width, height]) =>
      [x, PDF_PAGE.height - y - height, width, height].map((length) => length.toFixed(3)).join(' '),
    );
    this.#draw(`${paths.join(' re\n')} re f`);
  }

  bytes(): Buffer {
    const fonts = Object.entries(FONTS).map(
      ([name, base]) => `/${name} << /Type /Font /Subtype /Type1 /BaseFont /${base} /Encoding /WinAnsiEncoding >>`,
    );
    const kids = this.#pages.map((_, at) => `${3 + 2 * at} 0 R`);
    const objects = [
      '<< /Type /Catalog /Pages 2 0 R >>',
      `<< /Type /Pages /Kids [${kids.join(' ')}] /Count ${kids.length} >>`,
      ...this.#pages.flatMap((drawn, at) => [
        `<< /Type /Page /Parent 2 0 R /MediaBox [0 0 ${PDF_PAGE.width} ${PDF_PAGE.height}] /Resources << /Font << ${fonts.join(' ')} >> >> /Contents ${4 + 2 * at} 0 R >>`,
        `<< /Length ${drawn.join('\n').length} >>\nstream\n${drawn.join('\n')}\nendstream`,
      ]),
    ];
    let file = '%PDF-1.4\n';
    let table = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`;
    for (const [at, object] of objects.entries()) {
      table += `${String(file.length).padStart(10, '0')} 00000 n \n`;
      file += `${at + 1} 0 obj\n${object}\nendobj\n`;
    }
    const trailer = `trailer\n<< /Size ${objects.length + 1} /Root 1 0 R >>\nstartxref\n${file.length}\n%%EOF\n`;
    return Buffer.from(file + table + trailer, 'latin1');
  }

  #draw(operators: string): void {
    this.#pages.at(-1)?.push(operators);
  }

  #encode(text: string): string {
    const codes = Array.from(text, (character) => {
      const code = codeOf(character);
      if (code === null) this.missing.add(character);
      return code ?? 0x3f;
    });
    return Buffer.from(codes).toString('hex');
  }
}
