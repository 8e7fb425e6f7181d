/** Tests running programs on the current operating system, using only Node. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { findProgram } from '../../electron/engine/base/tool/find-program.ts';
import { findSurvivors, killSurvivors } from '../../electron/engine/base/tool/find-survivors.ts';
import { HAS_PROCESS_TABLE, isLiving, startTimeOf } from '../../electron/engine/base/tool/process-table.ts';
import { parsePsOutput, taskkillCommand } from '../../electron/engine/base/tool/processes-without-proc.ts';
import { runTool } from '../../electron/engine/base/tool/run-tool.ts';
import { startOverSockets } from '../../electron/engine/base/tool/start-stages.ts';
import { toolEnvironment } from '../../electron/engine/base/tool/environment.ts';
import { newMarker, toolRequest } from '../support/tool-request.ts';

const node = (script: string): string[] => [process.execPath, '-e', script];
const WAIT = 'setTimeout(() => {}, 60_000)';
const env = toolEnvironment(process.env, []);

describe('on this system', () => {
  it('stopping a tool also stops its children', async () => {
    const start = `child_process.spawn(process.execPath, ['-e', '${WAIT}'], { detached: true, stdio: 'ignore' })`;
    const stop = new AbortController();
    const child = { pid: 0, startTime: startTimeOf(0) };
    const onOutput = (bytes: Uint8Array): void => {
      child.pid = Number(Buffer.from(bytes).toString());
      child.startTime = startTimeOf(child.pid);
      expect(isLiving(child)).toBe(true);
      stop.abort();
    };
    const request = toolRequest(node(`console.log(String(${start}.pid))`), { env, signal: stop.signal, onOutput });
    expect(await runTool(request)).toMatchObject({ how: 'killed', survivors: [] });
    await vi.waitUntil(() => !isLiving(child), { timeout: 60_000 });
  });

  it('a tool on a terminal returns its exit code', async () => {
    const outcome = await runTool(toolRequest(node('process.exit(3)'), { env, tty: { columns: 80, rows: 24 } }));
    expect(outcome.stages).toMatchObject([{ exitCode: 3, signal: null }]);
  });

  it('without named pipes, a stage ends when its reader has gone', async () => {
    const flood =
      'const write = (fault) => fault ? process.exit(1) : process.stdout.write(Buffer.alloc(65536), write); write()';
    const stages = [flood, ''].map((script) => ({ program: process.execPath, arguments: ['-e', `${script};`] }));
    const started = await startOverSockets(stages, { cwd: tmpdir(), env, stdin: undefined }, null, null);
    const ends = await Promise.all(started.stages.map((stage) => stage.ended));
    expect(ends.map(({ exitCode }) => exitCode === 0)).toEqual([false, true]);
  });

  it('without named pipes, a stage ends although a service that it started holds its output', async () => {
    const start = `child_process.spawn(process.execPath, ['-e', '${WAIT}'], { detached: true, stdio: 'inherit' })`;
    const stage = {
      program: process.execPath,
      arguments: ['-e', `console.log(String(${start}.pid)); process.exit(3)`],
    };
    const started = await startOverSockets([stage], { cwd: tmpdir(), env, stdin: undefined }, null, null);
    const pid = Number(String(await once(started.stdout, 'data')));
    expect(await started.stages[0]?.ended).toMatchObject({ exitCode: 3 });
    expect(started.stdout.readableEnded).toBe(false);
    expect(process.kill(pid)).toBe(true);
  });

  it.runIf(HAS_PROCESS_TABLE)("a step's leftover processes are found by their marker and killed", async () => {
    const marker = newMarker();
    const child = spawn(process.execPath, ['-e', `console.log(); ${WAIT}`], { env: { BLACKSTART_STEP: marker } });
    await once(child.stdout, 'data');
    const find = () => findSurvivors({ processes: [], marker });
    expect(find().map(({ pid }) => pid)).toEqual([child.pid]);
    expect(await killSurvivors(find)).toEqual([]);
  });
});

it('the macOS process list excludes zombies', () => {
  const text = [
    '    1     0     1 Ss   Thu Jan  1 00:01:00 1970     /sbin/launchd',
    '  501   400   500 S+   Fri Dec 25 18:19:36 2026     /opt/my tools/psql -c x HOME=/h BLACKSTART_STEP=r/a/1 TZ=UTC',
    '  502   501   500 Z    Fri Dec 25 18:19:37 2026     <defunct>',
  ].join('\n');
  expect(parsePsOutput(text)).toEqual([
    { pid: 1, parent: 0, group: 1, session: 1, startTime: '60', marker: null },
    { pid: 501, parent: 400, group: 500, session: 500, startTime: '1798222776', marker: 'r/a/1' },
  ]);
});

it("Windows kills a process tree with the system's taskkill", () => {
  expect(taskkillCommand(42, 'D:\\Win')).toEqual(['D:\\Win\\System32\\taskkill.exe', ['/PID', '42', '/T', '/F']]);
});

it('on Windows a path needs no .exe, and a script is not handed to a shell', () => {
  const folder = mkdtempSync(join(tmpdir(), 'bs programs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const name of ['tool.exe', 'script.sh']) writeFileSync(join(folder, name), '', { mode: 0o755 });
  expect(findProgram('./tool', {}, folder, 'win32')).toEqual({ path: join(folder, 'tool.exe') });
  expect(JSON.stringify(findProgram('./script.sh', {}, folder, 'win32'))).toContain('run it with its interpreter');
});
