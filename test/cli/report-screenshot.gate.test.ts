import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SCREENSHOT_LIMITS } from '../../electron/contract/rebuilt-site.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { RunAnswer } from '../integration/command-line.ts';
import { commandFolder, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

it('signs and verifies a report with a screenshot of the maximum size', async () => {
  const cli = commandFolder({ PASS: 'a long passphrase of Kim' });
  onTestFinished(cli.remove);
  cli.write('wiki.runbook.md', wikiRunbook(wikiStep('restore', "kind: run\nrun: ['true']\nmodes: { rehearsal: run }")));
  await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASS');
  const { run } = RunAnswer.parse((await cli.run('rehearse', 'wiki.runbook.md', '--json')).json());
  const standInJpeg = randomBytes(SCREENSHOT_LIMITS.bytes);
  const journal = openJournal({ dataDir: cli.data, clock: systemClock() });
  const { sha256, size } = journal.blobs.put(standInJpeg);
  const data = { url: 'https://wiki.example.org/', image: { sha256, size } };
  journal.append({ type: 'site.screenshot', run: run.id, actor: 'engine', data });
  journal.close();

  expect(await cli.run('report', 'sign', 'last', '--as', 'kim', '--passphrase-env', 'PASS')).toMatchObject({
    status: 0,
  });
  await cli.run('report', 'last', '--output', 'report.html');
  const html = readFileSync(join(cli.folder, 'report.html'), 'utf8');
  expect(html.includes(`src="data:image/jpeg;base64,${standInJpeg.toString('base64')}"`)).toBe(true);
  expect((await cli.run('report', 'verify', 'report.html', '--json')).json()).toMatchObject({ ok: true });
});
