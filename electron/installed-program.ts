/** The command line that belongs to this window, and the newer version that a kit may have brought. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { app } from 'electron';
import { programRoot } from './engine-process.ts';
import { fromResources } from './engine/base/platform/app-layout.ts';
import { isCheckout } from './engine/base/platform/checkout.ts';
import { commandLineOf, findSuccessor, readProgramChoice } from './engine/base/platform/chosen-program.ts';
import { findProgramsDir } from './engine/base/platform/data-dir.ts';

/** As a person calls it. */
export function commandLine(): string {
  if (app.isPackaged) return join(process.resourcesPath, fromResources('commandLine', process.platform));
  return isCheckout(programRoot()) ? 'npm run -s blackstart --' : 'blackstart';
}

/** A click on the installed app does not pass the command line, which would do this. @returns whether this process must end */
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
