/** Runs `sendmail` or the program of a timer. It needs no data folder, which may be locked. */
import { tmpdir } from 'node:os';
import { runProgram } from '../../proof/examine/run-program.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { createRunTool } from '../../base/tool/run-tool.ts';
import type { ToolOutcome } from '../../base/tool/tool.ts';

export interface SystemHost {
  env: Readonly<Record<string, string | undefined>>;
  nodePath: string;
}

/** By these, `systemctl --user` finds its manager. */
const SESSION_VARIABLES = ['XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME', 'DBUS_SESSION_BUS_ADDRESS', 'LOGNAME'];
const TIMEOUT_MS = 60_000;

export function runSystemProgram(host: SystemHost, argv: readonly string[], input?: Uint8Array): Promise<ToolOutcome> {
  return runProgram(
    {
      runTool: createRunTool({ node: host.nodePath }),
      env: { ...toolEnvironment(host.env, SESSION_VARIABLES), LC_ALL: 'C' },
      redactor: createRedactor([]),
      marker: `nightly/system/${process.pid}`,
    },
    { argv, cwd: tmpdir(), timeoutMs: TIMEOUT_MS, ...(input === undefined ? {} : { stdin: { bytes: input } }) },
  );
}
