import { readFileSync } from 'node:fs';
import { spawn } from 'node:child_process';
import { beforeAll, describe, expect, it } from 'vitest';
import { findSurvivors, killSurvivors, parentsFirst } from '../../../../electron/engine/base/tool/find-survivors.ts';
import { readProcess, startTimeOf } from '../../../../electron/engine/base/tool/process-table.ts';
import { createRunTool, type RunToolOptions } from '../../../../electron/engine/base/tool/run-tool.ts';
import type { ToolProcess, ToolRequest } from '../../../../electron/engine/base/tool/tool.ts';
import {
  fixtureProgram,
  pidsWithMarker,
  memorySink,
  newMarker,
  toolRequest,
  SPAWN_MODES,
  whenReady,
} from '../../../support/tool-request.ts';

const tty = { columns: 80, rows: 24 };

/** Aborts only after the tool prints "ready", so that all of its children have started. */
async function killWhenReady(
  argv: readonly string[],
  graceMs: number,
  { options = {}, ...more }: Partial<ToolRequest> & { options?: RunToolOptions } = {},
): Promise<{ marker: string; alive: number; outcome: Awaited<ReturnType<ReturnType<typeof createRunTool>>> }> {
  const stop = new AbortController();
  const output = memorySink();
  const request = toolRequest(argv, { output, signal: stop.signal, ...more });
  let alive = 0;
  const outcome = await createRunTool({ ...options, graceMs })({
    ...request,
    onOutput: () => {
      if (stop.signal.aborted || !output.text().includes('ready')) return;
      alive = pidsWithMarker(request.marker).length;
      stop.abort();
    },
  });
  return { marker: request.marker, alive, outcome };
}

describe.each(SPAWN_MODES)('%s:', (_, options) => {
  beforeAll(async () => whenReady(options));

  describe('a tool that is stopped', () => {
    it.each([
      ['without a terminal', {}],
      ['on a terminal', { tty }],
    ])('leaves no process behind, even if its children ignore signals, %s', async (_, more) => {
      const { marker, alive, outcome } = await killWhenReady([fixtureProgram('disobedient.sh')], 300, {
        ...more,
        options,
      });
      expect(alive).toBeGreaterThanOrEqual(6);
      expect(outcome).toMatchObject({ how: 'killed', ok: false, reason: 'disobedient.sh was stopped.', survivors: [] });
      expect(pidsWithMarker(marker)).toEqual([]);
    });

    it('kills a pipeline of tools that ignore signals', async () => {
      const { marker, outcome } = await killWhenReady([], 300, {
        options,
        stages: [[fixtureProgram('disobedient.sh')], ['cat']],
      });
      expect(outcome).toMatchObject({ how: 'killed', survivors: [] });
      expect(pidsWithMarker(marker)).toEqual([]);
    });

    it('is given time to exit gracefully', async () => {
      const { outcome } = await killWhenReady([fixtureProgram('obedient.sh')], 120_000, { options });
      expect(outcome).toMatchObject({ how: 'killed', ok: false, stages: [{ exitCode: 0 }] });
      expect(outcome.stdout.text).toContain('cleaned up');
      expect(outcome.durationMs).toBeLessThan(120_000); // The rest of the grace period is not waited out.
    });
  });

  describe('a tool that takes too long', () => {
    it('is stopped at its timeout', async () => {
      const request = toolRequest(['sh', '-c', 'sleep 600 & sleep 600'], { timeoutMs: 200 });
      const outcome = await createRunTool({ ...options, graceMs: 300 })(request);
      expect(outcome).toMatchObject({
        how: 'timed-out',
        ok: false,
        reason: 'sh timed out after 0.2 s and was stopped.',
        survivors: [],
      });
      expect(pidsWithMarker(request.marker)).toEqual([]);
    });

    it('is stopped although it floods its output', async () => {
      const request = toolRequest(['yes'], {
        timeoutMs: 200,
        output: { write: () => {}, ready: async () => {}, finish: async () => ({ sha256: '', size: 0 }) },
      });
      expect(await createRunTool(options)(request)).toMatchObject({
        how: 'timed-out',
        stages: [{ signal: 'SIGTERM' }],
      });
    });
  });
});

describe('processes that survive a crash', () => {
  it('are found by marker and by PID with start time, and can be killed', async () => {
    const marker = newMarker();
    const child = spawn('/bin/sh', ['-c', 'setsid sleep 600 & exec sleep 600'], {
      detached: true,
      stdio: 'ignore',
      env: { PATH: '/usr/bin:/bin', BLACKSTART_STEP: marker },
    });
    await expect.poll(() => pidsWithMarker(marker).length).toBe(2);
    const pid = child.pid ?? 0;
    const byMarker = findSurvivors({ processes: [], marker });
    expect(byMarker.map((survivor) => survivor.pid).sort()).toEqual(pidsWithMarker(marker).sort());
    expect(byMarker.every((survivor) => survivor.marker === marker)).toBe(true);
    expect(findSurvivors({ processes: [], marker: marker.replace(/1$/u, '') })).toHaveLength(2);
    expect(findSurvivors({ processes: [], marker: marker.replace(/1$/u, '11') })).toEqual([]);
    expect(
      findSurvivors({ processes: [{ pid, startTime: startTimeOf(pid) }], marker: 'none' }).map(
        (survivor) => survivor.pid,
      ),
    ).toContain(pid);
    expect(await killSurvivors(() => findSurvivors({ processes: [], marker }), 2_000)).toEqual([]);
    expect(pidsWithMarker(marker)).toEqual([]);
  });

  it('are not confused with a process that reused the PID', async () => {
    const marker = newMarker();
    const child = spawn('/bin/sleep', ['600'], { detached: true, stdio: 'ignore', env: {} });
    const pid = child.pid ?? 0;
    expect(findSurvivors({ processes: [{ pid, startTime: '1' }], marker })).toEqual([]);
    expect(findSurvivors({ processes: [{ pid, startTime: null }], marker })).toEqual([]);
    process.kill(pid, 'SIGKILL');
  });

  it('do not include zombies', async () => {
    // The parent execs a program that never reaps its children, so the child remains a zombie.
    const parent = spawn('/bin/sh', ['-c', 'sleep 0 & exec sleep 600'], {
      detached: true,
      stdio: 'ignore',
      env: { PATH: '/usr/bin:/bin', BLACKSTART_STEP: newMarker() },
    });
    const pid = parent.pid ?? 0;
    const children = (): number[] =>
      readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')
        .split(' ')
        .filter((text) => text !== '')
        .map(Number);
    const zombies = (): number[] =>
      children().filter((candidate) => startTimeOf(candidate) !== null && readProcess(candidate) === null);
    await expect.poll(() => zombies().length).toBeGreaterThan(0);
    process.kill(pid, 'SIGKILL');
  });

  it('have the PID and start time recorded in the journal', async () => {
    const told: ToolProcess[] = [];
    await createRunTool()(
      toolRequest([], { stages: [['sleep', '0.1'], ['cat']], onSpawn: (process) => void told.push(process) }),
    );
    expect(told.map((process) => process.stage)).toEqual([0, 1]);
    expect(told.every((process) => process.pid > 0 && /^\d+$/u.test(process.startTime ?? ''))).toBe(true);
  });
});

describe('the order of signals', () => {
  it('reaches a shell before its children, also after PIDs have wrapped around', () => {
    const tree = [
      { pid: 300, parent: 301 },
      { pid: 301, parent: 32_767 },
      { pid: 32_767, parent: 1 },
    ];
    expect(parentsFirst(tree).map(({ pid }) => pid)).toEqual([32_767, 301, 300]);
  });

  it('loses no process to a cycle', () => {
    const cycle = [
      { pid: 7, parent: 8 },
      { pid: 8, parent: 7 },
    ];
    expect(parentsFirst(cycle)).toEqual(cycle);
  });
});

it('sends SIGTERM first, even if the scan takes longer than the grace period', async () => {
  const child = spawn('sleep', ['300']);
  const ended = new Promise((resolve) => child.once('exit', (_code, signal) => resolve(signal)));
  const pid = child.pid ?? 0;
  const trace = { processes: [{ pid, startTime: startTimeOf(pid) }], marker: newMarker() };
  const scanSlowly = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
    return findSurvivors(trace);
  };
  await killSurvivors(scanSlowly, 300);
  expect(await ended).toBe('SIGTERM');
});
