/** Opens the data folder and serves renderers until the shell requests a shutdown. */
import { toEnvelope } from '../../contract/errors.ts';
import { EngineProcessOptions } from '../../contract/shell-engine-messages.ts';
import { systemClock } from '../base/platform/clock.ts';
import { endOnUnhandledRejection } from './end-on-rejection.ts';
import { openShellChannel, type ShellChannel } from './shell-channel.ts';
import { findInstallation } from '../base/tool/installation.ts';
import { openConsoleEngine, type ConsoleEngine } from './page-engine.ts';
import { servePage } from './serve-page.ts';
import { serveParticipants } from './serve-participants.ts';
import { defaultRunbookDirs } from '../data-folder/open/folder-options.ts';

function open(channel: ShellChannel, { dataDir, node, electronCommand }: EngineProcessOptions): ConsoleEngine {
  const installation = findInstallation(node);
  const awake = new Set<string>();
  return openConsoleEngine({
    dataDir,
    clock: systemClock(),
    nodePath: installation.node,
    launcher: installation.launcher,
    electronCommand,
    shellPid: process.ppid,
    env: process.env,
    runbookDirs: defaultRunbookDirs(installation.runbooks, dataDir),
    inhibitSleep: (run) => {
      awake.add(run);
      channel.notifyShell({ keepAwake: true });
      return () => {
        awake.delete(run);
        if (awake.size === 0) channel.notifyShell({ keepAwake: false });
      };
    },
  });
}

function serve(channel: ShellChannel): void {
  channel.onEnd(() => process.exit(0));
  try {
    const engine = open(channel, EngineProcessOptions.parse(JSON.parse(process.argv[2] ?? '{}')));
    channel.onPage((port, closed, watch) =>
      watch === null ? servePage(port, closed, engine) : serveParticipants(port, closed, engine, watch),
    );
    channel.onEnd(() => void engine.close().finally(() => process.exit(0)));
    channel.notifyShell({ ready: true });
  } catch (thrown) {
    channel.notifyShell({ failed: toEnvelope(thrown) });
    process.exitCode = 7;
    channel.onEnd(() => process.exit(7));
  }
}

export function serveShell(): void {
  endOnUnhandledRejection();
  const channel = openShellChannel();
  if (channel === null) throw new Error('the engine process must be started by the Electron shell');
  serve(channel);
}
