import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findInstallation, withNodeLauncher } from '../../../../electron/engine/base/tool/installation.ts';
import { createRedactor } from '../../../../electron/engine/base/secrets/create-redactor.ts';
import { createRunTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import { discardOutput } from '../../../../electron/engine/recovery/run/steps/run-helper.ts';
import type { ToolOutcome } from '../../../../electron/engine/base/tool/tool.ts';

const runTool = createRunTool();

/** Sets up a Windows launcher with a test program in place of the bundle. */
function laidOut(): string {
  const folder = mkdtempSync(join(tmpdir(), 'installation-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'electron', 'cli'), { recursive: true });
  mkdirSync(join(folder, 'build', 'engine'), { recursive: true });
  const launcher = join(folder, 'electron', 'cli', 'blackstart.cmd');
  writeFileSync(launcher, readFileSync(findInstallation(undefined, 'win32').launcher), { mode: 0o755 });
  writeFileSync(
    join(folder, 'build', 'engine', 'blackstart.mjs'),
    'console.log(JSON.stringify(process.argv.slice(2)));',
  );
  return launcher;
}

async function start(launcher: string, argv: readonly string[]): Promise<ToolOutcome> {
  return withNodeLauncher(runTool, { launcher, node: process.execPath })({
    stages: [argv],
    cwd: tmpdir(),
    env: { PATH: process.env['PATH'] ?? '' },
    marker: 'test/launcher/1',
    okExitCodes: [0],
    redactor: createRedactor([]),
    output: discardOutput(),
  });
}

describe('the launcher of this installation', () => {
  it('exists for every platform: a batch file on Windows, a shell script elsewhere', () => {
    const [windows, linux, mac] = (['win32', 'linux', 'darwin'] as const).map(
      (platform) => findInstallation(undefined, platform).launcher,
    );
    expect(windows).toMatch(/electron[\\/]cli[\\/]blackstart\.cmd$/u);
    expect(linux).toMatch(/electron[\\/]cli[\\/]blackstart$/u);
    expect(mac).toBe(linux);
    for (const launcher of [windows, linux]) expect(existsSync(launcher ?? '')).toBe(true);
  });

  it('on Windows starts the same program from the same paths, with CRLF line endings', () => {
    const text = readFileSync(findInstallation(undefined, 'win32').launcher, 'utf8');
    expect(text.split('\r\n').join('')).not.toContain('\n');
    for (const part of [
      'build\\engine\\blackstart.mjs',
      'runtime\\node.exe',
      'main.ts',
      'NODE_OPTIONS=',
      '%*',
      'exit /b %ERRORLEVEL%',
    ])
      expect(text).toContain(part);
  });

  it('is started by steps as Node and the bundle, its arguments untouched', async () => {
    const launcher = laidOut();
    const outcome = await start(launcher, [launcher, 'drill', 'a & b', '%PATH%']);
    expect(outcome, outcome.reason ?? '').toMatchObject({ ok: true });
    expect(JSON.parse(outcome.stdout.text)).toEqual(['drill', 'a & b', '%PATH%']);
  });

  it('leaves every other program as it is', async () => {
    const launcher = laidOut();
    expect((await start(launcher, ['echo', launcher])).stdout.text).toBe(`${launcher}\n`);
    expect(withNodeLauncher(runTool, findInstallation(undefined, 'linux'))).toBe(runTool);
  });
});
