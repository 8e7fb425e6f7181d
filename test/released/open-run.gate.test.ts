/** Tests the live recovery that each release has left unfinished. It opens and can be aborted, but nothing else runs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { callCommand, type CommandOutput } from '../support/call-command.ts';
import { errorOf } from '../support/command-folder.ts';
import { releasesWith, unpackHome } from './archives.ts';
import { HARBOUR } from './views.ts';

const Status = z.object({ run: RunDocument });
const OPERATOR = ['--operator', 'mara-lind'];
const REFUSAL = { code: 'refused', message: expect.stringContaining('another version of Blackstart started it') };

describe.each(releasesWith('home.tar.*'))('the unfinished run of release %s', (release) => {
  let home: string;

  const call = (...argv: string[]): Promise<CommandOutput> =>
    callCommand(
      { env: { PATH: process.env['PATH'] ?? '', BLACKSTART_DATA: join(home, 'data'), ...HARBOUR }, cwd: home },
      ...argv,
    );
  const readRun = async (): Promise<RunDocument> =>
    Status.parse(JSON.parse((await call('status', 'last', '--json')).stdout)).run;

  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), 'released-'));
    unpackHome(release, 'home', home);
  });
  afterAll(() => rmSync(home, { recursive: true, force: true }));

  it('is neither resumed, alone or with its incident, nor taken over', async () => {
    const before = await readRun();
    expect(before).toMatchObject({ finished_at: null, abort_only: true });
    expect((await call('status', 'last')).stdout).toContain(`abort ${before.id} --reason`);
    for (const name of ['last', before.incident?.id ?? '']) {
      const error = errorOf(await call('resume', name, ...OPERATOR, '--json'));
      expect(error).toMatchObject({ ...REFUSAL, hint: expect.stringContaining(`blackstart abort ${before.id}`) });
    }
    const elsewhere = ['--reason', 'The first laptop is wet', '--data-dir', join(home, 'other'), '--json'];
    expect(errorOf(await call('takeover', 'unfinished.zip', ...OPERATOR, ...elsewhere))).toMatchObject(REFUSAL);
    expect((await readRun()).steps).toMatchObject(before.steps.map(({ state, attempts }) => ({ state, attempts })));
  });

  it('is aborted, and has a report', async () => {
    const aborted = await call('abort', 'last', '--reason', 'Blackstart was upgraded', '--by', 'Mara Lind');
    expect(aborted.status, aborted.stderr).toBe(0);
    const run = await readRun();
    expect([run.state, run.abort_only]).toEqual(['aborted', undefined]);
    expect((await call('report', 'last', '--format', 'md', '-o', 'aborted.md')).status).toBe(0);
    expect((await call('audit-log', 'verify')).status).toBe(0);
  });
});
