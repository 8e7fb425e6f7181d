/** Tests resuming a run from the renderer, for every state in which the CLI can leave it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { RunCommand, RunView } from '../../../electron/contract/run.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../electron/engine/base/tool/installation.ts';
import { openConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { callEngine } from '../../support/call-engine.ts';
import { openLab, step, writeBook } from '../../support/run-lab.ts';
import { TEXTS } from '../../support/texts.ts';
import { testProgram } from '../../support/test-programs.ts';

interface Page {
  view(): Promise<RunView>;
  send(command: RunCommand): Promise<RunView>;
  resume(operator?: { operator: string; passphrase: string }): Promise<RunView>;
}

/** Opens the window's engine on a data folder left by the CLI. */
async function openPage(dataDir: string): Promise<Page> {
  const { node, launcher } = findInstallation(process.execPath);
  const engine = openConsoleEngine({
    dataDir,
    clock: systemClock(),
    nodePath: node,
    launcher,
    env: process.env,
    runbookDirs: [],
  });
  onTestFinished(() => engine.close());
  const run = (await callEngine(engine, 'run.list', {})).runs[0]?.id ?? '';
  return {
    view: () => callEngine(engine, 'run.view', { run }),
    send: (command) => callEngine(engine, 'run.command', { run, command }),
    resume: (operator = undefined) => callEngine(engine, 'run.resume', { run, ...operator }),
  };
}

it('retries a step that failed in the terminal, without further input', async () => {
  const lab = openLab();
  const crate = join(lab.folder, 'crate');
  await lab.drive(step('open', `kind: run\nrun: [cat, '${crate}']`) + step('count', 'kind: run\nrun: [ls, /]'));
  await lab.close();
  const page = await openPage(lab.dataDir);
  expect(await page.view()).toMatchObject({ state: 'failed', resumable: true });
  writeFileSync(crate, 'apples\n');
  expect(await page.send({ do: 'retry', step: 'open' })).not.toHaveProperty('resumable');
  await vi.waitUntil(async () => (await page.view()).steps[1]?.waiting_for === 'start', { timeout: 60_000 });
  await page.send({ do: 'start', step: 'count' });
  await vi.waitUntil(async () => (await page.view()).state === 'succeeded', { timeout: 60_000 });
});

it('takes a decision that the terminal waited for', async () => {
  const lab = openLab();
  await lab.drive(
    step(
      'road',
      'kind: decide\nas: road\nquestion: Which road is open?\noptions: { north: { label: North }, south: { label: South } }',
    ),
  );
  await lab.close();
  const page = await openPage(lab.dataDir);
  expect(await page.view()).toMatchObject({ state: 'waiting', resumable: true });
  await page.send({ do: 'decide', step: 'road', option: 'north' });
  await vi.waitUntil(async () => (await page.view()).state === 'succeeded', { timeout: 60_000 });
});

it('asks for the operator of a live run first, and rejects a wrong passphrase', async () => {
  const lab = openLab();
  await lab.people.enroll({ name: 'Ines Moreau', roles: ['operator'], passphrase: 'nine boats in the fog' });
  await lab.drive(step('road', 'kind: manual\nconfirm: The road is open.'), { mode: 'live', operator: 'ines-moreau' });
  await lab.close();
  const page = await openPage(lab.dataDir);
  const answer: RunCommand = { do: 'confirm', step: 'road' };
  await expect(page.send(answer)).rejects.toMatchObject({
    code: 'waiting',
    hint: expect.stringContaining(TEXTS.resumeRun),
  });
  await expect(page.resume({ operator: 'ines-moreau', passphrase: 'ten boats in the fog' })).rejects.toThrow(
    /passphrase/u,
  );
  expect(await page.view()).toMatchObject({ resumable: true });
  expect(await page.resume({ operator: 'ines-moreau', passphrase: 'nine boats in the fog' })).not.toHaveProperty(
    'resumable',
  );
  await page.send(answer);
  await vi.waitUntil(async () => (await page.view()).state === 'succeeded', { timeout: 60_000 });
});

it('asks for the outcome of a step whose terminal was killed, and ignores a process that has exited', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'bs-killed-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const dataDir = join(folder, 'data');
  mkdirSync(join(folder, 'books'));
  const book = writeBook(folder, 'tide', step('wait', 'kind: run\nrun: [sleep, "600"]'), '');
  const terminal = spawn(process.execPath, [testProgram('run-child'), dataDir, book], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  for await (const line of createInterface(terminal.stdout)) if (line.includes('step.process')) break;
  terminal.kill('SIGKILL');
  await once(terminal, 'exit');
  const page = await openPage(dataDir);
  expect(await page.view()).toMatchObject({ state: 'interrupted', resumable: true });
  const { survivors } = await page.resume();
  expect(survivors).toHaveLength(1);
  await expect(page.send({ do: 'retry', step: 'wait' })).rejects.toThrow('still running');
  process.kill(survivors[0]?.pid ?? 0, 'SIGKILL');
  await vi.waitUntil(async () => (await page.view()).survivors.length === 0, { timeout: 60_000 });
  await page.send({ do: 'skip', step: 'wait', reason: 'The tide has turned' });
  await vi.waitUntil(async () => (await page.view()).state === 'succeeded', { timeout: 60_000 });
});
