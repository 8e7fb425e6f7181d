/** A copy from after the outage began may hold the damage, so no figure of data loss may pass with it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { LATE_COPY } from '../../electron/contract/copies.ts';
import { copyOfDay, KIM, prepareDatedCopies } from '../support/dated-copies.ts';

const Status = z.object({ run: z.object({ rpo: z.unknown() }) });

it('leaves the data loss unjudged in the terminal, in JSON and in the report', async () => {
  const cli = await prepareDatedCopies();
  const run = await cli.run(
    ...['run', 'restore-files', '--mode', 'live', '--operator', KIM.name, '--outage-at', '2026-03-02T12:00:00Z'],
    ...['--param', `copy_of_files=${copyOfDay(3)}`],
  );
  expect(run.stdout + run.stderr).toContain(LATE_COPY.warning);
  const { rpo } = Status.parse((await cli.run('status', 'last', '--json')).json()).run;
  expect(rpo).toMatchObject({ achieved_s: null, met: null, has_late_copy: true });
  await cli.run('report', 'last', '--format', 'html', '-o', 'report.html');
  const report = readFileSync(join(cli.folder, 'report.html'), 'utf8');
  expect(report).toContain(`That is not known. ${LATE_COPY.warning}`);
  expect(report).toContain('not judged against');
});
