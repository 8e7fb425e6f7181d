// Runs a program in our place: its input, output and exit status are ours, and signals meant for us reach it.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { findNode } from './node.mjs';
import { CLI } from './places.mjs';

const FORWARDED = ['SIGTERM', 'SIGHUP', 'SIGINT'];

/**
 * @param {string} program @param {string[]} words @param {import('node:child_process').SpawnOptions} options
 * @returns {Promise<number>} the exit status; 128+n after signal n
 */
export function runChild(program, words, options = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(program, words, { stdio: 'inherit', ...options });
    // A terminal sends SIGINT to the child as well; without a listener we would end before it and lose its status.
    for (const signal of FORWARDED) process.on(signal, () => signal !== 'SIGINT' && child.kill(signal));
    child.once('error', reject);
    child.once('exit', (status, signal) => resolve(status ?? 128 + constants.signals[signal]));
  });
}

/**
 * Runs the command line. Where this process cannot be replaced, the child is told its pid, and stops when it is killed.
 * @param {string[]} args @param {string} [cwd]
 * @returns {Promise<number>} the exit status
 */
export function runCommandLine(args, cwd) {
  const { NODE_OPTIONS: _, ...env } = process.env;
  const [node, nodeArgs] = [findNode(), ['--no-warnings', CLI, ...args]];
  if (process.platform === 'win32') return runChild(node, nodeArgs, { cwd, env });
  if (cwd !== undefined) process.chdir(cwd);
  process.execve?.(node, [node, ...nodeArgs], env);
  return runChild(node, nodeArgs, { env: { ...env, BLACKSTART_LAUNCHER_PID: String(process.pid) } });
}
