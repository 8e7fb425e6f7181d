/** The command line's entry: nothing but the process around it. */
import { homedir } from 'node:os';
import { EXIT } from '../contract/exit-codes.ts';
import { commandLineOf, findSuccessor, readProgramChoice } from '../engine/platform/chosen-program.ts';
import { findProgramsDir } from '../engine/platform/data-dir.ts';
import { VERSION } from '../engine/platform/version.ts';
import { findInstallation } from '../engine/tool/installation.ts';
import { replaceProcess } from '../engine/tool/replace-process.ts';

/** The reader of the output may leave (`| head`); a run goes on without a listener, and a full disk under the output is reported. */
function onBrokenOutput(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') return;
  process.stderr.write(`blackstart: the output could not be written: ${error.message}\n`);
  process.exitCode = EXIT.fault;
}

const argv = process.argv.slice(2);
const { kind, root } = findInstallation();
if (kind !== 'checkout') {
  const choice = readProgramChoice(findProgramsDir({ platform: process.platform, env: process.env, home: homedir() }));
  const successor = findSuccessor(choice, { version: VERSION, root });
  if (successor !== null)
    replaceProcess(successor.node, [...process.execArgv, commandLineOf(successor), ...argv], process.env);
}

process.stdout.on('error', onBrokenOutput);
process.stderr.on('error', () => undefined);

const { runCommandLine } = await import('./program.ts');
const status = await runCommandLine({
  argv,
  env: process.env,
  cwd: process.env['INIT_CWD'] ?? process.cwd(),
  stdin: process.stdin,
  stdout: process.stdout,
  stderr: process.stderr,
});
process.exitCode ??= status;
