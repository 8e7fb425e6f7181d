/**
 * Tests that check results are keyed by what was checked, and that a runbook's readiness includes the runbooks it
 * calls.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { ReadinessReport } from '../../electron/contract/readiness.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { checkText, runbookText, writeSystem } from '../support/system-folder.ts';

let cli: CommandFolder;
let shop: string;
beforeEach(() => {
  cli = commandFolder();
  shop = writeSystem(join(cli.folder, 'shop'), {}, {});
  for (const name of ['a.env', 'b.env']) cli.write(`shop/${name}`, 'KEY=1');
});
afterEach(() => cli.remove());

const SAY = [{ id: 'say', kind: 'run', run: ['true'] }];
const SETTINGS = { id: 'settings', kind: 'file', path: '{{file}}' };
const IDLE = checkText({ id: 'idle', kind: 'memory', free: '1MB', severity: 'warning' });
const call = (...argv: string[]) => cli.run(...argv, '--runbooks', shop, '--json');
const ready = async (id: string, ...argv: string[]) => ReadinessReport.parse((await call('ready', id, ...argv)).json());
const outcomes = ({ checks }: ReadinessReport) =>
  Object.fromEntries(checks.flatMap(({ id, outcome }) => (/idle|tool-/u.test(id) ? [] : [[id, outcome]])));
/** Returns the stored outcomes without running any of the checks under test. */
const known = async (id: string, ...argv: string[]) => outcomes(await ready(id, '--only', 'idle', ...argv));

describe('a result', () => {
  const write = (system: object, check: object = {}, front: object = {}, id = 'one') =>
    writeSystem(
      shop,
      { values: { file: 'a.env' }, ...system },
      {
        [id]: runbookText(id, SAY, front, checkText({ ...SETTINGS, ...check }) + IDLE),
      },
    );

  it('survives edits to objectives and wording, and is shared only by runbooks of the same system', async () => {
    write({});
    await ready('one');
    write({ targets: { rto: '2h' } }, { id: 'renamed', title: 'Other words', remedy: 'Call Kim' });
    expect(await known('one')).toEqual({ renamed: 'pass' });
    write({}, {}, {}, 'two');
    expect(await known('two')).toEqual({ settings: 'pass' });
    const front = {
      system: 'wiki',
      owner: 'kim',
      reviewed: '2026-10-01',
      params: { file: { type: 'string', default: 'a.env' } },
    };
    write({}, {}, front, 'wiki');
    expect(await known('wiki')).toEqual({ settings: 'unknown' });
  });

  it.each([
    ['a value', { values: { file: 'b.env' } }, {}],
    ['a path', {}, { path: 'b.env' }],
    ['a demand', {}, { min_size: '1MB' }],
  ])('is dropped when %s changes', async (_, system, check) => {
    write({});
    await ready('one');
    write(system, check);
    expect(await known('one')).toEqual({ settings: 'unknown' });
  });

  it('is dropped when the target or the source of a secret changes', async () => {
    const check = {
      kind: 'command',
      path: undefined,
      on: 'files',
      run: ['cat', '{{secret_file:key}}'],
      verify: [{ stdout: { matches: '.' } }],
    };
    const system = (folder: string, file: string) => ({
      places: { files: { folder } },
      secrets: { key: { sources: [{ file }] } },
    });
    cli.write('shop/key.txt', 'a long secret');
    write(system(shop, 'key.txt'), check);
    expect(outcomes(await ready('one'))).toEqual({ settings: 'pass' });
    for (const changed of [system(cli.folder, 'key.txt'), system(shop, 'other.txt')]) {
      write(changed, check);
      expect(await known('one')).toEqual({ settings: 'unknown' });
    }
  });

  it('is valid only for the parameters it was obtained with, also at run start and in the report', async () => {
    write({});
    expect((await ready('one', '--param', 'file=b.env')).state).toBe('READY');
    expect(await known('one')).toEqual({ settings: 'unknown' });
    const stateOfRun = async (...argv: string[]): Promise<string> => {
      await call('rehearse', 'one', ...argv);
      const report = z.object({ readiness: z.object({ state: z.string() }) });
      await call('report', 'last', '--format', 'json', '-o', 'report.json');
      const text = readFileSync(join(cli.folder, 'report.json'), 'utf8');
      rmSync(join(cli.folder, 'report.json'));
      return report.parse(JSON.parse(text)).readiness.state;
    };
    expect([await stateOfRun(), await stateOfRun('--param', 'file=b.env')]).toEqual(['NEEDS_VERIFICATION', 'READY']);
    await ready('one', '--param', 'file=a.env');
    expect(await known('one')).toEqual({ settings: 'pass' });
  });

  it('of a backup stays valid under another max age only if the backup meets it', async () => {
    execFileSync('tar', ['-czf', 'files.tar.gz', 'a.env'], { cwd: shop });
    const made = Date.now() / 1000 - 5 * 3600;
    utimesSync(join(shop, 'files.tar.gz'), made, made);
    const backup = { kind: 'backup', path: undefined, engine: 'tar', at: 'files.tar.gz', level: 'listed' };
    const withLimit = (rpo: string) => write({}, { ...backup, rpo });
    withLimit('24h');
    await ready('one');
    withLimit('12h');
    expect(await known('one')).toEqual({ settings: 'pass' });
    withLimit('1h');
    expect(await known('one')).toEqual({ settings: 'unknown' });
  });

  it('does not carry an override over to another text, runbook or parameter', async () => {
    write({ values: { file: 'gone.env' } });
    write({ values: { file: 'gone.env' } }, {}, {}, 'two');
    const answers = cli.write('a.yaml', 'overrides: { settings: { by: Kim, reason: It is on paper } }');
    expect((await ready('one', '--answers', answers)).state).toBe('READY_WITH_OVERRIDES');
    expect(await known('one', '--param', 'file=lost.env')).toEqual({ settings: 'unknown' });
    expect(await known('two')).toEqual({ settings: 'fail' });
    write({ values: { file: 'gone.env' } }, { title: 'Other words' });
    expect(await known('one')).toEqual({ settings: 'fail' });
  });
});

describe('a runbook that calls others', () => {
  const params = { file: { type: 'string', default: 'a.env' } };
  const inner = runbookText('inner', SAY, { params }, checkText(SETTINGS));
  const write = (steps: object[], system: object = {}) =>
    writeSystem(shop, system, { inner, outer: runbookText('outer', steps, {}, IDLE) });
  const calling = (more: object = {}) => ({ id: 'files', kind: 'call', runbook: 'inner', ...more });

  it('derives readiness from their results at any depth, and runs their checks itself', async () => {
    write([calling()]);
    cli.write('shop/top.runbook.md', runbookText('top', [{ id: 'all', kind: 'call', runbook: 'outer' }]));
    await ready('inner');
    expect(await ready('top', '--only', 'all/idle')).toMatchObject({ state: 'READY' });
    rmSync(join(shop, 'a.env'));
    const report = await ready('top');
    expect([report.state, outcomes(report)]).toEqual(['NOT_READY', { 'all/files/settings': 'fail' }]);
    const answers = cli.write('a.yaml', 'overrides: { all/files/settings: { by: Kim, reason: It is on paper } }');
    expect((await ready('top', '--answers', answers)).state).toBe('READY_WITH_OVERRIDES');
  });

  it('evaluates them with the parameters that the call passes', async () => {
    write([calling({ params: { file: '{{name}}.env' } })], { values: { name: 'gone' } });
    await ready('inner');
    expect(await known('outer')).toEqual({ 'files/settings': 'unknown' });
    expect((await ready('outer')).state).toBe('NOT_READY');
    expect((await ready('outer', '--param', 'name=b')).state).toBe('READY');
  });

  it('is not blocked by a disabled call, or by a parameter that is only known at run time', async () => {
    const find = {
      id: 'find',
      kind: 'run',
      run: ['echo', 'a.env'],
      capture: { found: { stdout: true, type: 'string' } },
    };
    const late = calling({ id: 'late', params: { file: '{{found}}' } });
    write([find, late, calling({ when: 'extra', params: { file: 'gone.env' } })], { values: { extra: false } });
    const report = await ready('outer');
    expect([report.state, outcomes(report)]).toEqual([
      'READY',
      { 'late/settings': 'unknown', 'files/settings': 'fail' },
    ]);
    expect((await ready('outer', '--param', 'extra=true')).state).toBe('NOT_READY');
  });

  it('is not ready while one of them is missing', async () => {
    write([...SAY, calling({ runbook: 'absent' })]);
    expect(await ready('outer')).toMatchObject({ state: 'NOT_READY', missing_runbooks: ['absent'] });
  });

  it('repeats the lost work of a finished call after a resume, before any prompt', async () => {
    const scratch = { work: { kind: 'directory', temporary: true } };
    const fill = [{ id: 'fill', kind: 'run', run: ['touch', '{{scratch.work.path}}/made'] }];
    const look = { id: 'look', kind: 'run', run: ['ls', '{{scratch.work.path}}/made'] };
    const ask = (id: string) => ({ id, kind: 'manual', confirm: 'It works.' });
    writeSystem(
      shop,
      { scratch },
      {
        inner: runbookText('inner', [...fill, ask('seen'), look]),
        middle: runbookText('middle', [calling()]),
        outer: runbookText('outer', [{ id: 'all', kind: 'call', runbook: 'middle' }, ask('start')]),
      },
    );
    const answer = (text: string) => ['--answers', cli.write('a.yaml', `confirmations: { ${text}: {} }`)];
    expect((await call('rehearse', 'outer', ...answer('all/files/seen'))).status).toBe(5);
    const Step = z.object({ id: z.string(), state: z.string(), attempts: z.int(), finished_at: z.string() });
    const resumed = await call('resume', 'last', ...answer('start'));
    const { steps } = z.object({ run: z.object({ steps: z.array(Step) }) }).parse(resumed.json()).run;
    expect(steps.map(({ id, state, attempts }) => `${id} ${state} ${attempts}`)).toEqual([
      'all succeeded 2',
      'all/files succeeded 2',
      'all/files/fill succeeded 2',
      'all/files/seen succeeded 1',
      'all/files/look succeeded 2',
      'start succeeded 1',
    ]);
    expect(steps.at(-1)?.finished_at).toBe(
      steps
        .map(({ finished_at }) => finished_at)
        .toSorted()
        .at(-1),
    );
  });
});
