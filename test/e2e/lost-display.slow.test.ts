/** Kills the display mid-run. The window closes with it, but the run must survive. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { AuditLogVerification } from '../../electron/contract/audit-log.ts';
import { ensureBuilt } from '../../scripts/build.mjs';
import { ROOT, blackstart, type CommandResult } from '../integration/command-line.ts';
import { driveRun, DEMO_DRIVE_OPTIONS, primaryLabel, stepHeading } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { startScreen } from '../support/screen.ts';
import { TEXTS } from '../support/texts.ts';
import { startPractice } from '../support/start-run.ts';
import { pressEnter } from '../support/press-once.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-display-'));
const demoDir = join(dataDir, 'first-drill');
afterAll(() => rmSync(dataDir, { recursive: true, force: true }));

const run = (...argv: string[]): Promise<CommandResult> =>
  blackstart([...argv, '--data-dir', demoDir], {
    cwd: dataDir,
    env: { PATH: process.env['PATH'] ?? '', BLACKSTART_DEMO_PASSPHRASE: DEMO_DRIVE_OPTIONS.passphrase },
  });
const State = z.object({
  run: z.looseObject({ state: z.string(), steps: z.array(z.looseObject({ state: z.string() })) }),
});

it.runIf(process.platform === 'linux')(
  'keeps the run intact, marks it as interrupted, and resumes in the terminal or a new window',
  async () => {
    const screen = await startScreen();
    const opened = await launchConsole({ dataDir, env: { DISPLAY: screen.display } });
    const { page } = opened;
    await page.getByRole('heading', { name: TEXTS.nothingSetUp }).waitFor();
    await startPractice(page);
    const heading = await stepHeading(page);
    const ended = once(opened.app.process(), 'exit');
    await screen.stop();
    await ended;

    await expect
      .poll(async () => State.parse((await run('status', 'last', '--json')).json()).run.state, {
        timeout: 30_000,
        interval: 500,
      })
      .toMatch(/^(?:interrupted|waiting)$/u);
    const record = await run('audit-log', 'verify', '--json');
    expect(record.status, record.stdout).toBe(0);
    expect(AuditLogVerification.parse(record.json())).toMatchObject({ ok: true, problems: [] });

    const again = await startScreen();
    const second = await launchConsole({ dataDir, env: { DISPLAY: again.display } });
    // A run that is waiting for input opens immediately. An interrupted run is offered on Home.
    await expect.poll(() => primaryLabel(second.page)).toMatch(/^(?:Return to open run|Resume run|Confirm)/u);
    if ((await primaryLabel(second.page)) === 'Return to open run') await pressEnter(second.page);
    await expect.poll(() => primaryLabel(second.page)).toMatch(/^(?:Resume run|Confirm)/u);
    expect(await stepHeading(second.page)).toBe(heading);
    // The demo's wrong parameter value must be fixed manually. Its answers file covers the rest.
    await driveRun(second.page, { ...DEMO_DRIVE_OPTIONS, stopAt: /^Approve/u }, 90_000);
    await second.close();
    await again.stop();

    const resumed = await run(
      'resume',
      'last',
      '--answers',
      join(ROOT, 'runbooks', 'first-drill', 'answers.yaml'),
      '--json',
    );
    expect(resumed.status, resumed.stderr).toBe(0);
    expect(State.parse(resumed.json()).run.state).toBe('succeeded');
  },
  240_000,
);

describe.runIf(process.platform === 'linux')('npm start after losing its display', () => {
  const folder = mkdtempSync(join(tmpdir(), 'blackstart-start-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  /** Starts the window as a user would, kills its display, and returns the terminal output. */
  async function loseDisplay(data: string): Promise<{ status: unknown; said: string }> {
    await ensureBuilt(['engine', 'shell', 'renderer']);
    const screen = await startScreen();
    const started = spawn(
      process.execPath,
      [join(ROOT, 'scripts', 'start.mjs'), `--data-dir=${data}`, '--remote-debugging-port=0'],
      { cwd: folder, env: { ...process.env, DISPLAY: screen.display }, stdio: ['ignore', 'ignore', 'pipe'] },
    );
    let said = '';
    started.stderr.setEncoding('utf8').on('data', (text: string) => {
      said += text;
    });
    const ended = once(started, 'close');
    await vi.waitUntil(() => said.includes('DevTools listening'), { timeout: 60_000 });
    await screen.stop();
    const [status] = await ended;
    return { status, said };
  }

  it('reports the loss, that the run is saved, and the command to resume it', async () => {
    const data = join(folder, "data of o'neil");
    const command = (words: readonly string[]): Promise<CommandResult> =>
      blackstart(words, { cwd: folder, env: { PATH: process.env['PATH'] ?? '' } });
    expect((await command(['rehearse', 'first-drill', '--data-dir', data])).status).toBe(5);

    const { status, said } = await loseDisplay(data);
    expect(status).not.toBe(0);
    expect(said).toMatch(
      /the window closed because the display \(:\d+\) was disconnected\. The run in progress is saved in the audit log/u,
    );
    const [, run = '', named] =
      /Demo: recover a web shop.*: npm run -s blackstart -- resume (\S+) --data-dir (.+)/u.exec(said) ?? [];
    expect(named).toBe(`'${data.replace("'", "'\\''")}'`);
    expect((await command(['resume', run, '--data-dir', data])).status).toBe(5);
  });

  it('mentions no run if none was in progress', async () => {
    const { status, said } = await loseDisplay(join(folder, 'empty'));
    expect(status).not.toBe(0);
    expect(said).toContain('No run was in progress, so nothing was lost.');
    expect(said).not.toContain('resume');
  });
});
