import { expect, it } from 'vitest';
import { withResults } from '../lab/results-page.ts';
import type { Row } from '../lab/table.ts';

const BEGIN = '<!-- results: npm run rehearse writes what stands between these two lines -->';
const END = '<!-- end of results -->';
const page = (...table: string[]): string => ['# Rehearsals', '', BEGIN, ...table, END, '', 'The end.', ''].join('\n');
const count = { real: 9, emulated: 1, 'stand-in': 0, judged: 2, manual: 3, 'not proven': 5, 'other way': 4 };
const passed = (rehearsal: string, took: number): Row => ({
  rehearsal,
  result: 'passed',
  reasons: [],
  figures: {
    count,
    held: 17,
    broken: 0,
    seconds: took + 3,
    rto: { achieved_s: took, target_s: 300, met: true },
    rpo: { achieved_s: null, target_s: null, met: null, newest_at: null },
  },
});
const leftOut: Row = { rehearsal: 'harbour', result: 'left out', reasons: ['clock: needs root'] };
const names = ['bakery', 'harbour', 'mill, by hand'];
const measured = '2031-02-03, 8 cores';
const rowsOf = (text: string): string[] => text.split('\n').filter((line) => /^\| (?!rehearsal)/u.test(line));

it('writes its table between the two markers and nothing else of the page', () => {
  const written = withResults(page(), [passed('mill, by hand', 42), passed('bakery', 7)], { names, measured });
  const [before, after] = [written.split(BEGIN)[0], written.split(END)[1]];
  expect([before, after]).toEqual(['# Rehearsals\n\n', '\n\nThe end.\n']);
  expect(rowsOf(written)).toEqual([
    '| bakery | 5 | 9 | 1 | 0 | 2 | 3 | 4 | 17 | 10 s | 7 s of 5 min | – | passed | 2031-02-03, 8 cores |',
    '| mill, by hand | 5 | 9 | 1 | 0 | 2 | 3 | 4 | 17 | 45 s | 42 s of 5 min | – | passed | 2031-02-03, 8 cores |',
  ]);
});

it('a round of some rehearsals keeps the rows of the others, and drops one that is no longer there', () => {
  const first = withResults(
    page(),
    names.map((name) => passed(name, 20)),
    { names, measured },
  );
  const second = withResults(first, [passed('bakery', 99)], {
    names: names.slice(0, 2),
    measured: '2032-01-01, 2 cores',
  });
  const [bakery, harbour, ...more] = rowsOf(second);
  expect(bakery).toContain('99 s of 5 min');
  expect(bakery).toContain('2032-01-01');
  expect(harbour).toBe(rowsOf(first)[1]);
  expect(more).toEqual([]);
});

it('a failure replaces what passed before; what this machine left out does not', () => {
  const first = withResults(page(), [passed('bakery', 20), passed('harbour', 20)], { names, measured });
  const failed: Row = { rehearsal: 'bakery', result: 'failed', reasons: ['postgres did not come up'] };
  const [bakery, harbour] = rowsOf(withResults(first, [failed, leftOut], { names, measured }));
  expect(bakery).toMatch(/^\| bakery \|.* failed \| – \|$/u);
  expect(harbour).toBe(rowsOf(first)[1]);
  expect(rowsOf(withResults(page(), [leftOut], { names, measured }))).toHaveLength(1);
});

it('says what is missing on a page without the markers', () => {
  expect(() => withResults('# Rehearsals\n', [], { names, measured })).toThrow('Put back these two lines');
});

it('keeps a figure under its own heading when the columns have changed', () => {
  const old = page('| rehearsal | real | not run |', '|---|---|---|', '| bakery | 9 | 4 |');
  expect(rowsOf(withResults(old, [], { names, measured }))).toEqual([`| bakery | – | 9 |${' – |'.repeat(11)}`]);
});
