/** Tests that the files of the five examples stay readable for the authors of their source documents. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isScalar, parse, parseDocument, visit, type YAMLSeq } from 'yaml';
import { z } from 'zod';
import { ROOT } from '../../scripts/places.mjs';
import { SHIPPED } from '../support/shipped-runbooks.ts';

const SYSTEMS = ['akko', 'ampora', 'kravn', 'kredete', 'veza'];
const Printed = z.array(z.object({ id: z.string(), printed: z.string() }));
/** Matches a program that is passed to its interpreter as an argument. */
const INLINE_PROGRAM = /(?:^| )(?:perl |(?:(?:ba)?sh|python3?) -\w*c |node -e |awk (?!(?:-v \S+ )*-f ))/u;

function yamlIn(name: string, text: string): string[] {
  if (name.endsWith('.yaml')) return [text];
  const blocks = [...text.matchAll(/^```yaml [\w-]+\n(.*?)^```$/gmsu), ...text.matchAll(/^---\n(.*?\n)---\n/gsu)];
  return blocks.map(([, body = '']) => body);
}

const wordsOf = ({ items }: YAMLSeq): string => items.map((one) => (isScalar(one) ? String(one.value) : '')).join(' ');

function findFaults(yaml: string): string[] {
  const faults: string[] = [];
  const sourceOf = (range?: readonly number[] | null): string => yaml.slice(range?.[0], range?.[1]).trim();
  visit(parseDocument(yaml), {
    Map(_key, { flow, items, range }) {
      if (flow === true && items.length > 0) faults.push(`flow map: ${sourceOf(range)}`);
    },
    Seq(_key, list) {
      const source = sourceOf(list.range);
      if (list.flow === true && (source.includes('\n') || !list.items.every(isScalar)))
        faults.push(`nested or wrapped flow list: ${source}`);
      if (INLINE_PROGRAM.test(wordsOf(list))) faults.push(`inline program: ${source}`);
    },
  });
  return faults;
}

const inOneLine = (text: string): string => text.replaceAll('\\\n', ' ').replace(/\s+/gu, ' ').trim();

describe.each(SYSTEMS)('the files of %s', (system) => {
  const folder = join(SHIPPED, system);
  const files = globSync('*.{md,yaml}', { cwd: folder }).map((name) => ({
    name,
    text: readFileSync(join(folder, name), 'utf8'),
  }));

  it('have one YAML key per line, and no inline programs', () => {
    const faults = files.flatMap(({ name, text }) =>
      yamlIn(name, text).flatMap((yaml) => findFaults(yaml).map((fault) => `${name}: ${fault}`)),
    );
    expect(faults).toEqual([]);
  });

  it('show each command of the source document, outside the added files', () => {
    const fixture = readFileSync(join(ROOT, 'test/fixtures/printed-commands', `${system}.yaml`), 'utf8');
    const shown = files.filter(({ name }) => !name.startsWith('added-')).map(({ text }) => inOneLine(text));
    // An id that ends in a letter is a program nested in another command.
    const missing = Printed.parse(parse(fixture)).filter(
      ({ id, printed }) => /\d$/u.test(id) && !shown.some((text) => text.includes(inOneLine(printed))),
    );
    expect(missing).toEqual([]);
  });

  it('say where they differ from the document', () => {
    const silent = files.filter(
      ({ name, text }) => name.endsWith('.runbook.md') && !text.includes('\n## Where this differs from the document\n'),
    );
    expect(silent.map(({ name }) => name)).toEqual([]);
  });
});

it.each([
  ['expect: { min: 1 }', 'flow map'],
  ['pipe: [[ls], [wc]]', 'flow list'],
  ['run: [ls,\n  -l]', 'flow list'],
  ['run: [perl, -e, print]', 'inline program'],
  ['run:\n  - bash\n  - -euc\n  - ls', 'inline program'],
  ["run: [awk, '/a/']", 'inline program'],
])('rejects %j', (yaml, fault) => {
  expect(findFaults(yaml)).toEqual([expect.stringContaining(fault)]);
});
