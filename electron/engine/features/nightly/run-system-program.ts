/** Runs `sendmail`, a scheduler tool or the scheduled command. Does not open the data folder, which may be locked. */
import { tmpdir } from 'node:os';
import { runProgram } from '../../backups/core/run-program.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withNodeLauncher } from '../../base/tool/installation.ts';
import { createRunTool } from '../../base/tool/run-tool.ts';
import type { RunTool, ToolOutcome } from '../../base/tool/tool.ts';

export interface SystemHost {
  env: Readonly<Record<string, string | undefined>>;
  nodePath: string;
}

/** `systemctl --user` needs these variables to find the user's service manager. */
const SESSION_VARIABLES = ['XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME', 'DBUS_SESSION_BUS_ADDRESS', 'LOGNAME'];
const TIMEOUT_MS = 60_000;
const LAUNCHER_TIMEOUT_MS = 180_000;

const contextOf = (runTool: RunTool, env: Record<string, string>) => ({
  runTool,
  env,
  redactor: createRedactor([]),
  marker: `nightly/system/${process.pid}`,
});

export function runSystemProgram(host: SystemHost, argv: readonly string[], input?: Uint8Array): Promise<ToolOutcome> {
  return runProgram(
    contextOf(createRunTool({ node: host.nodePath }), { ...toolEnvironment(host.env, SESSION_VARIABLES), LC_ALL: 'C' }),
    { argv, cwd: tmpdir(), timeoutMs: TIMEOUT_MS, ...(input === undefined ? {} : { stdin: { bytes: input } }) },
  );
}

/** @param argv The first element is the Blackstart launcher. */
export function runLauncher(
  { nodePath: node }: SystemHost,
  argv: readonly string[],
  env: Record<string, string>,
): Promise<ToolOutcome> {
  const runTool = withNodeLauncher(createRunTool({ node }), { launcher: argv[0] ?? '', node });
  return runProgram(contextOf(runTool, env), { argv, cwd: tmpdir(), timeoutMs: LAUNCHER_TIMEOUT_MS });
}
