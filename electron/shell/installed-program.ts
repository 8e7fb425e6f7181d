/** Locates this installation's CLI, and delegates to a newer version if one was installed from a kit. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { app } from 'electron';
import { quoteArgument } from '../contract/quoting.ts';
import { programRoot } from './engine-process.ts';
import { fromResources } from '../engine/base/platform/app-layout.ts';
import { isCheckout } from '../engine/base/platform/checkout.ts';
import { commandLineOf, findSuccessor, readProgramChoice } from '../engine/base/platform/chosen-program.ts';
import { findProgramsDir } from '../engine/base/platform/data-dir.ts';

/** Returns the command that the user types to start the CLI. */
export function commandLine(): string {
  if (app.isPackaged)
    return quoteArgument(join(process.resourcesPath, fromResources('commandLine', process.platform)), process.platform);
  return isCheckout(programRoot()) ? 'npm run -s blackstart --' : 'blackstart';
}

/**
 * Launching the app from the desktop bypasses the CLI, which normally does this handover.
 * @returns true if this process must exit
 */
export function handOverToChosenVersion(dataDir: string): boolean {
  if (!app.isPackaged) return false;
  const choice = readProgramChoice(findProgramsDir({ platform: process.platform, env: process.env, home: homedir() }));
  const successor = findSuccessor(choice, { version: app.getVersion(), root: programRoot() });
  if (successor !== null)
    app.relaunch({
      execPath: successor.node,
      args: ['--no-warnings', commandLineOf(successor), 'window', '--data-dir', dataDir],
    });
  return successor !== null;
}
