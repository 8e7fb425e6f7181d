/** Tests CLI error handling: each failure gives a clear message and the right exit code, and no data is lost. */
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { AuditLogVerification } from '../../electron/contract/audit-log.ts';
import { RunDocument } from '../../electron/contract/run.ts';
import { BLACKSTART, type CommandResult } from '../integration/command-line.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { EXIT } from '../../electron/contract/exit-codes.ts';

const isRoot = process.getuid?.() === 0 && process.platform === 'linux';
const book = (steps: string): string => wikiRunbook(`## Work\n${steps}`);
const GOOD = book(wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]'));

let here: CommandFolder;
let folder: string;
let data: string;
beforeEach(() => {
  here = commandFolder();
  ({ folder, data } = here);
});
afterEach(() => here.remove());

const write = (name: string, text: string): string => here.write(name, text);
const run = (...argv: string[]): Promise<CommandResult> => here.run(...argv);
const runOf = (result: CommandResult): RunDocument => z.object({ run: RunDocument }).parse(result.json()).run;

describe('a missing tool', () => {
  it('fails its step with the tool name and the search path', async () => {
    const result = await run(
      'rehearse',
      write(
        'a.runbook.md',
        book(wikiStep('dump', 'kind: run\nrun: [pg_restore_of_nobody, --list]\nverify: [{ stdout: { contains: x } }]')),
      ),
      '--json',
    );
    expect(result.status).toBe(1);
    expect(runOf(result)).toMatchObject({
      state: 'failed',
      steps: [
        {
          state: 'failed',
          exit_codes: [],
          reason: expect.stringMatching(/pg_restore_of_nobody was not found \(searched \//u),
        },
      ],
    });
  });

  it('fails its check and suggests a fix', async () => {
    const check =
      '\n```yaml check\n{ id: tool, title: The tool is there, kind: tool, tool: pg_restore_of_nobody, severity: blocker, expires: 1d, remedy: Take it from the kit. }\n```\n';
    const result = await run(
      'ready',
      write('a.runbook.md', book(check + wikiStep('a', 'kind: manual\nconfirm: x'))),
      '--json',
    );
    expect(result.status).toBe(1);
    expect(result.json()).toMatchObject({
      state: 'NOT_READY',
      checks: [
        {
          outcome: 'fail',
          summary: expect.stringContaining('pg_restore_of_nobody was not found in the kit'),
          remedy: 'Take it from the kit.',
        },
      ],
    });
  });
});

describe.runIf(isRoot)('a disk', () => {
  function mount(options: string): void {
    mkdirSync(data);
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', data]);
  }
  afterEach(() => execFileSync('umount', ['-l', data]));

  it('that is full before the run starts is reported, and no run is created', async () => {
    mount('size=128k');
    writeFileSync(join(data, 'ballast'), Buffer.alloc(100 * 1024));
    const full = await run('rehearse', write('a.runbook.md', GOOD), '--json');
    expect(full.status).toBe(7);
    expect(full.stdout).toBe('');
    expect(errorOf(full)).toMatchObject({
      code: 'disk',
      message: expect.stringMatching(/^Error while [^.]+\. The disk is full\./u),
      hint: expect.stringContaining('Free up disk space'),
    });
    rmSync(join(data, 'ballast'));
    expect((await run('runs', '--json')).json()).toEqual({ runs: [] });
  });

  it('that is read-only rejects writes and allows all reads', async () => {
    mount('size=10m');
    const file = write('a.runbook.md', GOOD);
    expect((await run('rehearse', file)).status).toBe(0);
    execFileSync('mount', ['-o', 'remount,ro', data]);
    for (const argv of [
      ['rehearse', file],
      ['ready', file],
      ['audit-log', 'checkpoint'],
      ['audit-log', 'export', 'last', '-o', 'x.zip'],
      ['people', 'revoke', 'x'],
    ]) {
      const refused = await run(...argv, '--json');
      expect(refused.status, argv.join(' ')).toBe(7);
      expect(errorOf(refused), argv.join(' ')).toMatchObject({
        code: 'disk',
        message: expect.stringMatching(/^Error while [^.]+\. The disk is read-only\./u),
      });
    }
    for (const argv of [
      ['status', 'last'],
      ['runs'],
      ['people', 'list'],
      ['report', 'last', '--format', 'md', '-o', join(folder, 'report.md')],
    ])
      expect((await run(...argv)).status, argv.join(' ')).toBe(0);
    const record = await run('audit-log', 'verify', '--json');
    expect(record.status).toBe(0);
    expect(AuditLogVerification.parse(record.json())).toMatchObject({ ok: true, problems: [] });
    expect((await run('report', 'last', '--format', 'md', '-o', join(data, 'report.md'), '--json')).status).toBe(7);
  });
});

describe('a data folder', () => {
  it.each([['runs'], ['status', 'last'], ['audit-log', 'verify'], ['people', 'list']])(
    'that is a file is a usage error: %s',
    async (...argv) => {
      writeFileSync(data, '');
      const result = await run(...argv, '--json');
      expect(result.status).toBe(2);
      expect(errorOf(result).message).toBe(`Cannot use ${data} as the data folder because ${data} is a file.`);
    },
  );
});

describe('a time on the command line', () => {
  it.each([
    ['that is to come', '2199-01-01T00:00:00Z', 'is in the future'],
    ['that could be two days', '04/05/2026 14:30', 'could be 2026-05-04 or 2026-04-05'],
    ['with a zone that could be two', '2026-04-25 14:30 CST', 'with a UTC offset'],
    ['that no calendar has', '2026-02-30T00:00:00Z', 'is not a valid time'],
    ['that is a year alone', '2026', 'is not a valid time'],
    ['in words', 'yesterday', 'is not a valid time'],
  ])('%s is refused, and no run is created', async (_, time, words) => {
    const file = write('a.runbook.md', GOOD);
    for (const option of ['--incident-start', '--declared-at']) {
      const result = await run('rehearse', file, option, time, '--json');
      expect(result.status).toBe(2);
      expect(errorOf(result).message).toContain(words);
      expect(errorOf(result).message).toContain(option);
    }
    expect((await run('runs', '--json')).json()).toEqual({ runs: [] });
  });

  it('accepts any time zone, and is shown in UTC', async () => {
    const result = await run(
      'rehearse',
      write('a.runbook.md', GOOD),
      '--incident-start',
      '2026-04-25 16:30:00+02',
      '--declared-at',
      '2026-04-25T14:45:00.5Z',
      '--json',
    );
    expect(runOf(result)).toMatchObject({
      outage_at: '2026-04-25T14:30:00.000Z',
      declared_at: '2026-04-25T14:45:00.500Z',
    });
  });

  it('is rejected by lint --at if the date is invalid', async () => {
    const file = write('a.runbook.md', GOOD);
    expect((await run('runbook', 'lint', file, '--at', '2026-02-30')).status).toBe(2);
    expect((await run('runbook', 'lint', file, '--at', '04/01/2026')).status).toBe(2);
    expect((await run('runbook', 'lint', file, '--at', '2026-11-01')).status).toBe(0);
  });
});

describe('a file of the wrong type', () => {
  it('is rejected as a bundle, and the JSON result is still printed', async () => {
    const result = await run('audit-log', 'verify-bundle', write('x.zip', 'my cat'), '--json');
    expect(result.status).toBe(4);
    expect(result.json()).toMatchObject({
      ok: false,
      problems: [{ kind: 'bundle.other', message: expect.stringContaining('not a ZIP file') }],
    });
  });

  it('is rejected as a runbook without blocking on a named pipe', async () => {
    execFileSync('mkfifo', [join(folder, 'pipe.runbook.md')]);
    const pipe = join(folder, 'pipe.runbook.md');
    for (const argv of [
      ['runbook', 'show', pipe],
      ['ready', pipe],
      ['rehearse', pipe],
    ])
      expect((await run(...argv)).status).toBe(4);
    expect((await run('runbook', 'lint', pipe, '--json')).status).toBe(1);
  });

  it.each([
    ['an alias bomb', 'decisions: &a { x: y }\nnotes: *a\n'],
    ['a key twice', 'decisions: { x: y }\ndecisions: { x: z }\n'],
    ['a tag', 'decisions: !!js/function x\n'],
    ['a list', '- a\n'],
    ['an unknown part', 'decision: { x: y }\n'],
    ['text that is cut', 'decisions: { x: \n'],
    ['nesting without end', `decisions: ${'['.repeat(100_000)}`],
  ])('is rejected as an answers file: %s', async (_, text) => {
    const result = await run(
      'rehearse',
      write('a.runbook.md', GOOD),
      '--answers',
      write('answers.yaml', text),
      '--json',
    );
    expect(result.status, result.stderr).toBe(4);
    expect(errorOf(result).code).toBe('refused');
    expect(result.stderr).not.toMatch(/\n {4}at /u);
  });
});

describe('a reader of the output', () => {
  /** Runs the command and closes its stdout after the first bytes. */
  async function abandoned(...argv: string[]): Promise<{ status: number | null; stderr: string }> {
    const child = spawn(BLACKSTART, [...argv, '--data-dir', data], {
      cwd: folder,
      env: { PATH: process.env['PATH'] ?? '' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let stderr = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      stderr += text;
    });
    child.stdout.once('data', () => child.stdout.destroy());
    const status = await new Promise<number | null>((resolve) => child.once('close', resolve));
    return { status, stderr };
  }

  it('that closes the pipe early causes no error, and the run completes', async () => {
    const many = book(
      Array.from({ length: 12 }, (_, n) => wikiStep(`s${n}`, 'kind: run\nrun: [sleep, "0.05"]')).join(''),
    );
    const left = await abandoned('rehearse', write('a.runbook.md', many), '--json-lines');
    expect(left.stderr).not.toContain('EPIPE');
    expect(runOf(await run('status', 'last', '--json'))).toMatchObject({ state: 'succeeded' });
    expect((await abandoned('runbook', 'schema')).stderr).toBe('');
  });

  it.runIf(isRoot)('that is out of space causes an error message', async () => {
    const full = await new Promise<{ status: number | null; stderr: string }>((resolve) => {
      const child = spawn('sh', ['-c', 'exec "$0" runbook schema > /dev/full', BLACKSTART], {
        env: { PATH: process.env['PATH'] ?? '' },
        stdio: ['ignore', 'ignore', 'pipe'],
      });
      let stderr = '';
      child.stderr.setEncoding('utf8').on('data', (text: string) => {
        stderr += text;
      });
      child.once('close', (status) => resolve({ status, stderr }));
    });
    expect(full).toEqual({ status: 7, stderr: expect.stringContaining('failed to write output') });
  });
});

it('keeps the existing report file if the command fails', async () => {
  const file = write('a.runbook.md', GOOD);
  await run('rehearse', file);
  expect((await run('report', 'last', '--format', 'md', '-o', 'report.md')).status).toBe(0);
  const before = readFileSync(join(folder, 'report.md'), 'utf8');
  expect((await run('report', 'nobody', '--format', 'md', '-o', 'report.md')).status).toBe(3);
  expect(readFileSync(join(folder, 'report.md'), 'utf8')).toBe(before);
});

describe('a file or a value of the wrong kind', () => {
  it.each([
    ['runbook sign a.txt', 'is a file, not a folder'],
    ['kit sign a.txt', 'is a file, not a folder'],
    ['runbook verify . --trust .', 'is a folder'],
    ['keys record-fingerprint --key k --set Daily --fingerprint x', 'Invalid value "Daily" for --set'],
    ['keys enroll --key k --scheme raw --secret-file a.txt --every-share x', 'Expected a period such as'],
  ])('is named in the error, and not reported as a bug: %s', async (line, words) => {
    write('a.txt', 'the lamp oil is under the third stair');
    const { status, stdout, stderr } = await run(...line.split(' '));
    expect(stdout + stderr).toContain(words);
    expect(status).toBeOneOf([EXIT.bad, EXIT.usage, EXIT.refused]);
  });
});
