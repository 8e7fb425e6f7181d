// @needs restic
/** The start form lists, tests and fetches at the same time, and asks again after each change. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { runProgram } from '../../../../electron/engine/backups/core/run-program.ts';
import { readRestoreTimeline } from '../../../../electron/engine/features/start-incident/restore-timeline.ts';
import { CheckedSystem } from '../../../support/checked-system.ts';
import { freePort } from '../../../support/ssh-host.ts';

it('asks a store once for the questions that overlap', async () => {
  let requests = 0;
  const storeStandIn = createServer((_, response) => {
    requests += 1;
    response.writeHead(404).end();
  });
  const port = await freePort();
  await once(storeStandIn.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void storeStandIn.close());
  const system = new CheckedSystem();
  const backups = { all: { at: `rest:http://127.0.0.1:${port}/`, max_age: '2d' } };
  system.define({ places: { site: { folder: '/site', on: 'server' } }, backups }, { site: { backup: 'all' } });
  const ask = () => readRestoreTimeline(system.folder, { runbooks: [system.runbook.path], mode: 'live', params: {} });

  await ask();
  const forOne = requests;
  expect(forOne).toBeGreaterThan(0);
  await Promise.all([ask(), ask(), ask()]);
  expect(requests).toBe(2 * forOne);
});

it('leaves the programs of other reads running when one is stopped', async () => {
  const { folder } = new CheckedSystem();
  const sleep = (seconds: string, signal?: AbortSignal) =>
    folder.proofs.withContext({ at: folder.dataDir }, { signal }, (context) =>
      runProgram(context, { argv: ['sleep', seconds], cwd: '/' }),
    );
  const other = sleep('2');
  await Promise.allSettled([sleep('60', AbortSignal.timeout(300))]);
  expect(await other).toMatchObject({ ok: true });
});
