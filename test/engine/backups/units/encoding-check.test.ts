import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { EncodingCheck } from '../../../../electron/engine/backups/formats/encoding-check.ts';

const ROWS = '1\tJürgen\n2\tSão Paulo\n3\tМосква\n4\t東京 €\n';
const recode = (text: string, page: string): string =>
  execFileSync('iconv', ['-c', '-f', page, '-t', 'UTF-8'], { input: text, encoding: 'utf8' });

function warns(...chunks: (string | Buffer)[]): boolean {
  const check = new EncodingCheck();
  for (const chunk of chunks) check.take(Buffer.from(chunk));
  return check.warnings().length > 0;
}

describe('the text of a dump', () => {
  it.each(['CP850', 'CP437', 'ISO-8859-1'])('is double-encoded after a trip through %s', (page) => {
    expect(warns('\ufeff-- only ASCII\n', recode(ROWS, page))).toBe(true);
  });

  it('is double-encoded after a trip through CP1252', () => {
    expect(warns(recode('Jürgen, São Paulo, 5 €', 'CP1252'))).toBe(true);
  });

  it.each([
    ['correct text', ROWS],
    ['box drawing', '├── a\n│   └── b\n├── c\n╔══╗\n'],
    ['capitals and quotes', 'SÃO PAULO, «ÉTÉ» NÃO ÂME ÅRE'],
    ['Latin-1', Buffer.from('Jürgen Köln München', 'latin1')],
    ['old garbled rows before correct ones', recode(ROWS.repeat(20), 'ISO-8859-1') + ROWS],
  ])('gets no warning for %s', (_, text) => {
    expect(warns(text)).toBe(false);
  });
});
