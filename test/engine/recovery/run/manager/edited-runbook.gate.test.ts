import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { finish, openLab, step } from '../../../../support/run-lab.ts';

const BROKEN =
  step('copy', 'kind: run\nrun: ["true"]') +
  step('load', 'kind: run\nrun: [ls, /no-such-dump]') +
  step('old', 'kind: run\nrun: ["false"]');
const MENDED =
  step('copy', 'kind: run\nrun: ["false"]') +
  step('load', 'kind: run\nrun: [ls, /]') +
  step('look', 'kind: run\nrun: ["true"]');

describe('a runbook that is edited while its run is paused', () => {
  it('is reported, and applies to the remaining steps once a person accepts it', async () => {
    const lab = openLab();
    const first = await lab.drive(BROKEN);
    expect(first.step('load').said).toContain('/no-such-dump');
    expect(lab.runs.view('last').edited).toBeUndefined();
    lab.write(MENDED);
    expect((await lab.runs.resume('last', { pace: 'auto', runbook: 'new' })).view().steps.map(({ id }) => id)).toEqual([
      'copy',
      'load',
      'look',
    ]);
    const second = await finish(lab, await lab.runs.resume('last', { pace: 'auto' }), {
      failures: { load: [{ do: 'retry', reason: 'corrected', by: 'Kim' }] },
    });
    expect(
      second.run.steps.map(({ id, state, attempts }) => [id, state, attempts]),
      second.why,
    ).toEqual([
      ['copy', 'succeeded', 1],
      ['load', 'succeeded', 2],
      ['look', 'succeeded', 1],
    ]);
    const [event] = lab.events(first.live.id, 'run.edited');
    expect(event?.data).toMatchObject({
      runbooks: [
        { id: 'book', before: expect.stringMatching(/^[0-9a-f]{64}$/u), now: expect.stringMatching(/^[0-9a-f]{64}$/u) },
      ],
    });
    expect(lab.runs.view('last').lookout).toContainEqual(expect.stringContaining('chose the new version'));
  });

  it('is not applied automatically, and the audit log notes that the old version was used', async () => {
    const lab = openLab();
    const first = await lab.drive(BROKEN);
    lab.write(MENDED);
    const live = await lab.runs.resume('last', { pace: 'auto' });
    expect(lab.runs.view(live.id).edited).toMatchObject({
      changed: ['load'],
      done: ['copy'],
      added: ['look'],
      removed: ['old'],
      problem: null,
    });
    expect(live.view().steps.map(({ id }) => id)).toEqual(['copy', 'load', 'old']);
    expect(lab.events(first.live.id, 'run.edited')[0]?.data).toMatchObject({ snapshot: null });
    await live.park('closed', 'over');
    lab.write('### No step\n\n```yaml step\nkind: nothing\n```\n');
    await expect(lab.runs.resume('last', { pace: 'auto', runbook: 'new' })).rejects.toThrow('cannot be used');
  });
});

describe("a rehearsal's lost scratch data", () => {
  const front =
    'params:\n  target: { type: string, default: /production, rehearsal: "{{scratch.dir.path}}" }\n  flag: { type: string, default: /production, rehearsal: "{{run_dir}}/flag" }\nscratch:\n  dir: { kind: directory }';
  const retry = { failures: { needs: [{ do: 'retry', reason: 'there now', by: 'Kim' }] } };

  it('is recreated before the run resumes', async () => {
    const lab = openLab();
    const body =
      step('restore', 'kind: run\nrun: [touch, "{{target}}/users"]') +
      step('other', 'kind: run\nrun: ["true"]') +
      step('needs', 'kind: run\nrun: [cp, "{{flag}}", "{{flag}}.seen"]') +
      step('count', 'kind: run\nrun: [ls, "{{target}}/users"]');
    const first = await lab.drive(body, { front });
    expect(first.state).toBe('failed');
    await finish(lab, await lab.runs.resume('last', { pace: 'auto' }));
    expect(lab.runs.view('last').steps.map(({ attempts }) => attempts)).toEqual([2, 1, 1, 0]);
    const live = await lab.runs.resume('last', { pace: 'auto' });
    writeFileSync(join(live.runDir, 'flag'), 'x');
    const done = await finish(lab, live, retry);
    expect(
      done.run.steps.map(({ state }) => state),
      done.why,
    ).toEqual(['succeeded', 'succeeded', 'succeeded', 'succeeded']);
    expect(done.live.view().lookout).toContainEqual(expect.stringContaining('are repeated: restore'));
  });

  it('is recreated, as is data that a teardown removed elsewhere', async () => {
    const lab = openLab();
    const body =
      step('make', 'kind: run\nrun: [touch, "{{flag}}"]') +
      step('needs', 'kind: run\nrun: [ls, "{{flag}}.more"]') +
      step('clean', 'kind: run\nteardown: true\nrun: [rm, "{{flag}}"]\nverify: [{ file: "{{flag}}", exists: false }]');
    await lab.drive(body, { front });
    const second = await finish(lab, await lab.runs.resume('last', { pace: 'auto' }), {
      failures: { needs: [{ do: 'skip', reason: 'not needed', by: 'Kim' }] },
    });
    expect(
      second.run.steps.map(({ state, attempts }) => [state, attempts]),
      second.why,
    ).toEqual([
      ['succeeded', 2],
      ['skipped', 1],
      ['succeeded', 2],
    ]);
  });
});
