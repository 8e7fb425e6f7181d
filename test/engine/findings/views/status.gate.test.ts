// @needs sqlite3
/** Follows one finding of every code from the audit log into the commands' output. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FindingCode, findingsFor, FindingView } from '../../../../electron/contract/findings.ts';
import { formatMessage } from '../../../../electron/engine/features/nightly/format-result.ts';
import { withFindings } from '../../../../electron/engine/features/nightly/nightly-systems.ts';
import { emptyNightlyResult } from '../../../../electron/engine/features/nightly/run-nightly.ts';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';
import { addTill, openFolder } from '../../../support/till.ts';

const findings = oneOfEachCode('till');

it('every code reaches the status, the nightly message and the audit pack', async () => {
  const cli = await addTill();
  await cli.run('prove', '--all');
  const folder = openFolder(cli);
  const { data } = [...folder.journal.events({ types: ['check.result'] })].at(-1) ?? expect.fail();
  const evidence = {
    level: 'restored',
    observations: findings.map(({ code, text }) => ({ outcome: 'warn', code, text })),
  };
  folder.journal.append({
    type: 'check.result',
    run: null,
    actor: 'engine',
    data: { ...data, outcome: 'warn', evidence },
  });
  const night = await withFindings(emptyNightlyResult(folder.options.clock, ''), folder, new Map(), []);
  await folder.close();

  expectView('nightly', findings, formatMessage(night));
  expectView('status', findings, (await cli.run('status')).stdout);
  expectView('status', findings, (await cli.run('status', 'till')).stdout);
  await cli.run('report', 'pack', '-o', 'pack.zip');
  execFileSync('python3', ['-m', 'zipfile', '-e', 'pack.zip', 'pack'], { cwd: cli.folder });
  expectView('audit-pack', findings, readFileSync(join(cli.folder, 'pack/findings.html'), 'utf8'));
});

it('the audit pack concerns every code, and every view has its test', () => {
  expect(findingsFor('audit-pack', findings).map(({ code }) => code)).toEqual(FindingCode.options);
  const tests = readdirSync(import.meta.dirname).map((name) => readFileSync(join(import.meta.dirname, name), 'utf8'));
  const tested = [...tests.join().matchAll(/expectView\(\s*'([a-z-]+)'/gu)].map(([, view]) => view);
  expect(new Set(tested)).toEqual(new Set(FindingView.options));
});
