// Runs a child process that inherits stdio, receives forwarded signals and determines the exit code.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { findNode } from './node.mjs';
import { CLI } from './places.mjs';

const FORWARDED = ['SIGTERM', 'SIGHUP', 'SIGINT'];

/** The launchers in electron/cli/ pass the same flags. */
export const HEAP_FLAGS = [
  // Otherwise garbage collection takes a sixth of the startup time.
  '--min-semi-space-size=16',
  // Saves 64 MB in a large restore test.
  '--max-semi-space-size=32',
  // V8 keeps the heap tight while a program mostly waits. A slow stream then causes a full collection for every 20 MB.
  '--heap-growing-percent=100',
];

/**
 * @param {string} program
 * @param {string[]} args
 * @param {import('node:child_process').SpawnOptions} options
 * @returns {Promise<number>} The exit code, or 128+n if killed by signal n.
 */
export function runChild(program, args, options = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { stdio: 'inherit', ...options });
    // The terminal already sends SIGINT to the child. The listener keeps this process alive to collect the exit code.
    const forward = (signal) => signal !== 'SIGINT' && child.kill(signal);
    for (const signal of FORWARDED) process.on(signal, forward);
    child.once('error', reject);
    child.once('exit', (status, signal) => {
      for (const name of FORWARDED) process.off(name, forward);
      resolve(status ?? 128 + constants.signals[signal]);
    });
  });
}

/**
 * Runs the CLI in place of this process. Windows has no exec, so there it is a child.
 * @param {string[]} args
 * @param {string} [cwd]
 * @returns {Promise<number>} The exit code.
 */
export function runCommandLine(args, cwd) {
  const { NODE_OPTIONS: _, ...env } = process.env;
  const node = findNode();
  const nodeArgs = ['--no-warnings', ...HEAP_FLAGS, CLI, ...args];
  if (process.platform === 'win32') return runChild(node, nodeArgs, { cwd, env });
  if (cwd !== undefined) process.chdir(cwd);
  return process.execve(node, [node, ...nodeArgs], env);
}
