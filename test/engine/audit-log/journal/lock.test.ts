import Database from 'better-sqlite3';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { EngineError } from '../../../../electron/contract/errors.ts';
import { FolderLock, type LockPurpose } from '../../../../electron/engine/audit-log/journal/lock.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'blackstart-lock-'));
});
afterEach(() => rmSync(dir, { recursive: true }));

function lockDataFolder(folder: string, purpose: LockPurpose = 'command'): { release(): void } {
  const lock = new FolderLock(folder);
  onTestFinished(() => lock.close());
  return { release: lock.hold(purpose) };
}

function refusal(): EngineError {
  try {
    lockDataFolder(dir).release();
  } catch (error) {
    if (error instanceof EngineError) return error;
    throw error;
  }
  throw new Error('the lock was free');
}

describe('the lock on a data folder', () => {
  it('is exclusive, and names its holder', () => {
    const lock = lockDataFolder(dir);
    expect(refusal()).toMatchObject({ code: 'locked', message: expect.stringContaining(`PID ${process.pid}`) });
    lock.release();
    lockDataFolder(dir).release();
  });

  it('is still reported as held if the holder information is missing', () => {
    const lock = lockDataFolder(dir);
    rmSync(join(dir, 'lock.pid'));
    expect(refusal().message).toMatch(/^The data folder .* is locked by another Blackstart process\.$/u);
    lock.release();
  });

  it('is free again when its holder was killed with SIGKILL', async () => {
    const module = new URL('../../../../electron/engine/audit-log/journal/lock.ts', import.meta.url).href;
    const holder = spawn(
      process.execPath,
      [
        '--input-type=module',
        '-e',
        `import { FolderLock } from ${JSON.stringify(module)}; (globalThis.lock = new FolderLock(${JSON.stringify(dir)})).hold('run'); console.log('held'); process.stdin.resume();`,
      ],
      // The holder waits on its stdin, so it also exits if the test worker dies.
      { stdio: ['pipe', 'pipe', 'inherit'] },
    );
    onTestFinished(() => void holder.kill('SIGKILL'));
    await once(holder.stdout, 'data');
    expect(refusal()).toMatchObject({ code: 'locked', message: expect.stringContaining(`PID ${holder.pid}`) });
    holder.kill('SIGKILL');
    await once(holder, 'exit');
    lockDataFolder(dir).release();
  });

  it('is awaited if held briefly, and refused at once if a run holds it', async () => {
    const window = new FolderLock(dir);
    const command = new FolderLock(dir);
    onTestFinished(() => [window, command].forEach((lock) => lock.close()));
    const endMoment = window.hold('moment');
    expect(command.tryHold('command')).toBeNull();
    const endRun = window.hold('run');
    expect(() => command.tryHold('command')).toThrow(expect.objectContaining({ code: 'locked' }));
    endRun();
    const waiting = command.holdWhenFree('command');
    expect(command.isHeld).toBe(false);
    endMoment();
    await waiting;
    expect([window.isHeld, command.isHeld]).toEqual([false, true]);
  });

  it('is mutually exclusive with a released single-writer version', () => {
    const released = new Database(join(dir, 'lock'), { timeout: 0 });
    onTestFinished(() => void released.close());
    const window = new FolderLock(dir);
    expect(() => released.exec('BEGIN EXCLUSIVE')).toThrow(expect.objectContaining({ code: 'SQLITE_BUSY' }));
    window.close();
    released.exec('BEGIN EXCLUSIVE');
    expect(refusal().code).toBe('locked');
  });

  it('refuses a lock file that something else wrote', () => {
    writeFileSync(join(dir, 'lock'), 'x'.repeat(5000));
    expect(refusal()).toMatchObject({ code: 'refused', message: expect.stringMatching(/lock file .* is corrupt/u) });
  });

  it('fails if the folder cannot be created', () => {
    writeFileSync(join(dir, 'file'), '');
    dir = join(dir, 'file');
    expect(refusal().code).toBe('disk');
    dir = join(dir, '..');
  });
});
