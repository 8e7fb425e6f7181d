// File locks that prevent concurrent installs or builds from overwriting each other.
import { mkdirSync, readFileSync, rmSync, rmdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { CACHE, say } from './places.mjs';

const POLL_MS = 100;
/** Writing the PID to a new lock file, or breaking a stale lock, takes only milliseconds. */
const PATIENCE_MS = 5_000;

/**
 * Returns the process start time in clock ticks since boot, or null if it has exited (including zombies). Linux only.
 */
function beganAt(pid) {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const [state, ...rest] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return state === 'Z' || state === 'X' ? null : rest[18];
  } catch {
    return null;
  }
}

/** Compares start times where available, to detect PID reuse. */
function isAlive(pid, began) {
  if (process.platform === 'linux') return began === undefined ? beganAt(pid) !== null : beganAt(pid) === began;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error.code === 'EPERM';
  }
}

function ageOf(file) {
  const stat = statSync(file, { throwIfNoEntry: false });
  return stat === undefined ? 0 : Date.now() - stat.mtimeMs;
}

/** @returns The holder's PID (0 if not written yet) and whether it is running, or null if the lock is free. */
function holderOf(file) {
  try {
    const [pid = '', began] = readFileSync(file, 'utf8').trim().split(' ');
    return Number(pid) > 0
      ? { pid: Number(pid), alive: isAlive(Number(pid), began) }
      : { pid: 0, alive: ageOf(file) < PATIENCE_MS };
  } catch {
    return null;
  }
}

function tryTake(file) {
  try {
    writeFileSync(file, `${process.pid} ${beganAt(process.pid) ?? ''}`.trim(), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
    return false;
  }
}

/**
 * Removes a stale lock. This is serialised, or a second process could remove the lock that the first has just acquired.
 */
function breakLock(file) {
  const guard = `${file}.break`;
  try {
    mkdirSync(guard);
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
    if (ageOf(guard) > PATIENCE_MS) rmSync(guard, { recursive: true, force: true }); // Its creator was killed.
    return;
  }
  if (holderOf(file)?.alive === false) rmSync(file, { force: true });
  rmdirSync(guard);
}

/**
 * Waits for the named lock, taking over a stale one.
 * @param {string} name
 * @returns A function that releases the lock.
 */
export async function takeLock(name) {
  mkdirSync(CACHE, { recursive: true });
  const file = join(CACHE, `${name}.lock`);
  let said = false;
  while (!tryTake(file)) {
    const holder = holderOf(file);
    if (holder?.alive === false) breakLock(file);
    else if (holder !== null && holder.pid !== 0 && !said) {
      say(`waiting for another ${name} (process ${holder.pid}) …`);
      said = true;
    }
    await pause(holder?.alive === false ? 0 : POLL_MS);
  }
  const release = () => {
    process.off('exit', release);
    rmSync(file, { force: true });
  };
  process.once('exit', release);
  return release;
}

/**
 * Runs `work` while holding the named lock.
 * @template T
 * @param {string} name
 * @param {() => T | Promise<T>} work
 */
export async function withLock(name, work) {
  const release = await takeLock(name);
  try {
    return await work();
  } finally {
    release();
  }
}
