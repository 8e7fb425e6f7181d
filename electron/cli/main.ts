/** CLI entry point. Keep imports to a minimum, because they add to the startup time of every command. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { EXIT, type ExitStatus } from '../contract/exit-codes.ts';
import { choiceFile, findProgramsDir } from '../engine/base/platform/data-dir.ts';
import { VERSION } from '../engine/base/platform/version.ts';
import { enableCodeCache } from '../engine/base/tool/code-cache.ts';
import { findInstallation } from '../engine/base/tool/installation.ts';
import { printBuild } from './print-build.ts';
import type { ProcessContext } from './terminal.ts';
import { restoreProcessName, stopWithLauncher } from './watch-launcher.ts';

/**
 * Ignores EPIPE (as with `| head`), so a run continues without a reader. Other write errors, such as a full disk, are
 * reported.
 */
function onBrokenOutput(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') return;
  process.stderr.write(`blackstart: failed to write output: ${error.message}\n`);
  process.exitCode = EXIT.fault;
}

async function handOverToChosenVersion(argv: readonly string[]): Promise<void> {
  const { kind, root } = findInstallation();
  const programsDir = findProgramsDir({ platform: process.platform, env: process.env, home: homedir() });
  if (kind === 'checkout' || !existsSync(choiceFile(programsDir))) return;
  const { commandLineOf, findSuccessor, readProgramChoice } = await import('../engine/base/platform/chosen-program.ts');
  const { replaceProcess } = await import('../engine/base/tool/replace-process.ts');
  const successor = findSuccessor(readProgramChoice(programsDir), { version: VERSION, root });
  if (successor !== null)
    replaceProcess(successor.node, [...process.execArgv, commandLineOf(successor), ...argv], process.env);
}

/** Exits explicitly, so processes started by the tool do not keep this one alive. */
async function runAsIsolatedTool(io: ProcessContext): Promise<never> {
  const { runIsolatedTool } = await import('../engine/sandbox/application/isolated-tool.ts');
  const { status, stdout, stderr } = await runIsolatedTool(io.argv.slice(1), io.env);
  await new Promise((resolve) => process.stdout.write(stdout, resolve));
  await new Promise((resolve) => process.stderr.write(stderr, resolve));
  await new Promise((resolve) => setImmediate(resolve));
  process.exit(status);
}

async function run(io: ProcessContext): Promise<ExitStatus> {
  if (io.argv.join(' ') === '--version') {
    io.stdout.write(`${VERSION}\n`);
    printBuild(io);
    return EXIT.good;
  }
  if (io.argv[0] === 'isolated') return runAsIsolatedTool(io);
  enableCodeCache();
  await import('../contract/no-eval.ts');
  return (await import('./command-line.ts')).runCommandLine(io);
}

const argv = process.argv.slice(2);
await handOverToChosenVersion(argv);
restoreProcessName();
stopWithLauncher();
process.stdout.on('error', onBrokenOutput);
process.stderr.on('error', () => undefined);
const status = await run({
  argv,
  env: process.env,
  cwd: process.env['INIT_CWD'] ?? process.cwd(),
  // Open stdin lazily, because opening it is slow and few commands read it.
  get stdin() {
    return process.stdin;
  },
  stdout: process.stdout,
  stderr: process.stderr,
});
process.exitCode ??= status;
