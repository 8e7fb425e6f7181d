// `npm start` opens the window if a display and Electron are available, and otherwise runs the demo in the terminal.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { ensureBuilt, ALL } from './build.mjs';
import { askDisplays, displaysOf } from './displays.mjs';
import { ensureElectron } from './electron-runtime.mjs';
import { ensureInstalled } from './install.mjs';
import { findNode } from './node.mjs';
import { ROOT, say } from './places.mjs';
import { runChild, runCommandLine } from './run-child.mjs';

function hasDisplay() {
  return process.platform !== 'linux' || Boolean(process.env.DISPLAY || process.env.WAYLAND_DISPLAY);
}

/** Chromium's sandbox does not work as root. Disabling it is only acceptable in a development container. */
function sandboxWords() {
  return process.platform === 'linux' && process.getuid?.() === 0 ? ['--no-sandbox'] : [];
}

const OPEN_RUNS = fileURLToPath(new URL('./open-runs.ts', import.meta.url));
const COMMAND = 'npm run -s blackstart --';

/** @returns The unfinished runs with their resume commands, or null if the audit log could not be read. */
function resumeCommands(args, cwd) {
  const named = args.find((word) => word.startsWith('--data-dir='))?.slice('--data-dir='.length);
  const { status, stdout } = spawnSync(findNode(), [OPEN_RUNS, ...(named ? [named] : [])], {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  if (status !== 0) return null;
  return JSON.parse(stdout).map(({ title, resume }) => `  ${title}: ${COMMAND} ${resume}`);
}

/** Explains how to resume after the window has closed unexpectedly. */
function printResumeHint(what, args, cwd) {
  const ways = resumeCommands(args, cwd);
  if (ways?.length === 0)
    say(
      `${what}. No run was in progress, so nothing was lost. Restart when a display is available, or use the command line: ${COMMAND} --help`,
    );
  else
    say(
      `${what}. The run in progress is saved in the audit log, including all acknowledged actions. Reopen the window when a display is available, or resume in this terminal:\n${ways === null ? `  ${COMMAND} resume last` : ways.join('\n')}`,
    );
}

const namesOf = (displays) => displays.map(({ name }) => name).join(', ');

async function openConsole(args) {
  const runtime = await ensureElectron().catch((error) => say(error.message));
  if (runtime === undefined) return demoInTerminal(args, 'Electron');
  await ensureBuilt(ALL);
  const { NODE_OPTIONS: _options, ELECTRON_RUN_AS_NODE: _asNode, ...env } = process.env;
  env.BLACKSTART_CHILD_NODE = findNode();
  const cwd = process.env.INIT_CWD ?? process.cwd();
  const { alive, dead: never } = await askDisplays(displaysOf(env));
  const status = await runChild(runtime.executable, [...sandboxWords(), ROOT, ...args], { cwd, env });
  const { dead } = await askDisplays(alive);
  if (dead.length > 0) {
    printResumeHint(`the window closed because the display (${namesOf(dead)}) was disconnected`, args, cwd);
    return status === 0 ? 1 : status;
  }
  const what =
    alive.length === 0 && never.length > 0
      ? `the display (${namesOf(never)}) is not responding`
      : `the window exited unexpectedly (exit code ${status})`;
  // No explanation is needed if the user pressed Ctrl+C.
  if (![0, 130, 143].includes(status)) printResumeHint(what, args, cwd);
  return status;
}

async function demoInTerminal(args, missing) {
  await ensureBuilt(['engine']);
  say(`no ${missing} available, so the demo runs in this terminal (otherwise, npm start opens the window)`);
  return runCommandLine(['demo', ...args], process.env.INIT_CWD);
}

await ensureInstalled();
const args = process.argv.slice(2);
process.exitCode = hasDisplay() ? await openConsole(args) : await demoInTerminal(args, 'display');
