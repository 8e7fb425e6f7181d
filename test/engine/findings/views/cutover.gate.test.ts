/** What is known about a backup reaches the operator before the users are switched, and qualifies the result. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';
import { formatCutoverFindings } from '../../../../electron/cli/handover-text.ts';
import { judgeRun } from '../../../../electron/contract/run/outcome.ts';
import { runReadinessChecks } from '../../../../electron/engine/data-folder/open/run-readiness-checks.ts';
import { checkIncident } from '../../../../electron/engine/features/start-incident/check-incident.ts';
import { runView } from '../../../support/run-view.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, START } from '../../features/start-incident/company.ts';

useCheapScryptStandIn();

it('shows every finding of a recovery', () => {
  const findings = oneOfEachCode('shop');
  expectView('cutover', findings, formatCutoverFindings(runView({ findings })).join('\n'));
});

it.each([true, false])('repeats the warning about a restored backup (tested before: %s)', async (isTested) => {
  const { addSystem, at, open } = createCompany();
  addSystem('shop');
  const script = 'ln -s /mnt/disk2/uploads uploads; tar -cf "$0" day.txt uploads; touch -d 2026-03-02T02:00Z "$0"';
  execFileSync('sh', ['-ec', script, at('backups/shop-2026-03-02.tar')], { cwd: at('source') });
  const { folder, conductor, recovered, runOf } = await open();
  if (isTested) await runReadinessChecks(folder, folder.library.find('shop-restore').runbook, {});
  const request = { ...START, systems: ['shop'] };
  expect((await checkIncident(folder, request)).backups).toMatchObject(isTested ? [{ outcome: 'warn' }] : []);
  await conductor.start(request);
  await recovered('shop');
  const warning: unknown = expect.stringContaining('uploads');
  expect(formatCutoverFindings(runOf('shop'))).toEqual(['Findings of Shop:', warning]);
  expect(judgeRun(runOf('shop'))).toMatchObject({ result: 'warning', warnings: [warning] });
});
