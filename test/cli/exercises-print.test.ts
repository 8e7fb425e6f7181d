import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';

it('exercises print writes the sheet and the handout of a tabletop, each to a file of its own', async () => {
  const here = commandFolder({});
  onTestFinished(() => here.remove());
  const sheet = join(here.folder, 'sheet.html');
  const handout = join(here.folder, 'handout.html');
  await here.run('tabletop', 'run', join(ROOT, 'test/fixtures/tabletop/harbour.runbook.md'));
  for (const wrong of [[], ['--sheet', sheet, '--handout', sheet]])
    expect((await here.run('exercises', 'print', 'last', ...wrong)).stderr).toContain(
      'requires a separate output file',
    );
  const result = await here.run('exercises', 'print', 'last', '--sheet', sheet, '--handout', handout, '--json');
  expect(result.status, result.stderr).toBe(0);
  expect(result.json()).toMatchObject({ sheet, handout });
  expect(readFileSync(sheet, 'utf8')).toContain('They ask the custodians for the previous key (within 20 min)');
  expect(readFileSync(handout, 'utf8')).toContain('The envelope says version 3.');
  expect(readFileSync(handout, 'utf8')).not.toMatch(/custodians|rotated last week/u);
});
