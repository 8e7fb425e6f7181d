/** The engine process: opens the data folder as soon as nobody else holds it, serves pages until the shell asks for an end. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { EngineError, toEnvelope } from '../../../contract/errors.ts';
import { EngineProcessOptions } from '../../../contract/shell-engine-messages.ts';
import { systemClock } from '../../base/platform/clock.ts';
import { endOnUnhandledRejection } from './end-on-rejection.ts';
import { openShellChannel, type ShellChannel } from './shell-channel.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import { lockDataFolder } from '../../record/journal/lock.ts';
import { openConsoleEngine, type ConsoleEngine } from './page-engine.ts';
import { servePage } from './serve-page.ts';
import { serveParticipants } from './serve-participants.ts';
import { setExamplesHidden } from '../../runbooks/format/examples.ts';
import { defaultRunbookDirs } from '../data-folder/folder-options.ts';

function open(channel: ShellChannel, { dataDir, node }: EngineProcessOptions): ConsoleEngine {
  const installation = findInstallation(node);
  const awake = new Set<string>();
  // Only a laptop that begins here: a data folder that is in use keeps showing what it showed.
  if (!existsSync(join(dataDir, 'journal.sqlite'))) setExamplesHidden(dataDir, true);
  return openConsoleEngine({
    dataDir,
    clock: systemClock(),
    nodePath: installation.node,
    launcher: installation.launcher,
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

/** A command that takes no longer than this is waited for without a word. */
const SHORT_MS = 2_000;
const LOOK_MS = 250;

/** Resolves when nobody holds the data folder any more; the shell is told who does. */
async function waitForFolder(channel: ShellChannel, dataDir: string): Promise<void> {
  let reported = '';
  for (let waited = 0; ; waited += LOOK_MS) {
    try {
      lockDataFolder(dataDir).release();
      return;
    } catch (thrown) {
      if (!isLocked(thrown)) throw thrown;
      if (waited >= SHORT_MS && thrown.message !== reported) channel.notifyShell({ failed: toEnvelope(thrown) });
      if (waited >= SHORT_MS) reported = thrown.message;
    }
    await delay(LOOK_MS);
  }
}

function isLocked(thrown: unknown): thrown is EngineError {
  return thrown instanceof EngineError && thrown.code === 'locked';
}

async function openWhenFree(channel: ShellChannel, options: EngineProcessOptions): Promise<ConsoleEngine> {
  for (;;) {
    try {
      return open(channel, options);
    } catch (thrown) {
      if (!isLocked(thrown)) throw thrown;
    }
    await waitForFolder(channel, options.dataDir);
  }
}

async function serve(channel: ShellChannel): Promise<void> {
  channel.onEnd(() => process.exit(0));
  try {
    const engine = await openWhenFree(channel, EngineProcessOptions.parse(JSON.parse(process.argv[2] ?? '{}')));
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

endOnUnhandledRejection();
const channel = openShellChannel();
if (channel === null) throw new Error('the engine process is started by the console');
void serve(channel);
