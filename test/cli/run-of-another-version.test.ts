/** The audit log may contain a run that this version cannot read. Everything else must keep working. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';

const cli = commandFolder();
const runbook = cli.write('wiki.runbook.md', wikiRunbook(wikiStep('greet', 'kind: run\nrun: [echo, hello]')));

beforeAll(() => {
  const journal = openJournal({ dataDir: cli.data, clock: systemClock() });
  journal.append({ type: 'run.created', run: 'of-tomorrow', actor: 'engine', data: { mode: 'dream' } });
  journal.close();
});
afterAll(() => cli.remove());

it.each([
  ['rehearse', runbook],
  ['runs'],
  ['status', 'last'],
  ['report', 'last', '--output', join(cli.folder, 'report.html')],
  ['action-items', 'list'],
  ['audit-log', 'export', 'last', '--output', join(cli.folder, 'bundle')],
  ['audit-log', 'verify'],
])('%s %s', async (...words) => {
  const { status, stderr } = await cli.run(...words);
  expect(status, stderr).toBe(0);
});
