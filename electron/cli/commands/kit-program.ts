/** Commands that test, activate or roll back the Blackstart version in a kit. */
import { EngineError } from '../../contract/errors.ts';
import { listEventTypes } from '../../engine/audit-log/journal/event-types.ts';
import type { Program } from '../../engine/base/platform/chosen-program.ts';
import { VERSION } from '../../engine/base/platform/version.ts';
import {
  earlierPrograms,
  rollBackProgram,
  updateProgram,
  type ProgramChange,
} from '../../engine/data-folder/installation/change-program.ts';
import { findWindowContext } from '../../engine/data-folder/installation/find-window.ts';
import { describeWaitingUpdate } from '../../engine/data-folder/installation/program-rows.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Session } from '../session.ts';
import { requireNameForOlder } from './kit-refresh.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';

const runningProgram = ({ installation: { root, node } }: Session): Program => ({ version: VERSION, root, node });

/** Holds the data folder lock throughout, so no run can be in progress while the version changes. */
export function changeProgram(
  session: Session,
  by: string | undefined,
  work: (change: ProgramChange) => Promise<Program>,
): Promise<Program> {
  const { io, terminal, installation, dataDir } = session;
  if (installation.kind === 'checkout')
    throw new EngineError('refused', 'A kit cannot change the version of Blackstart in a git checkout.', {
      hint: 'Use git to change the version, or install Blackstart from a package.',
    });
  const { programsDir } = findWindowContext(io.env);
  const change = {
    journal: session.writer().journal,
    dataDir,
    programsDir,
    running: runningProgram(session),
    env: io.env,
  };
  return interruptible(['SIGINT', 'SIGTERM'], (signal) =>
    work({ ...change, by: by ?? accountName(), signal, progress: terminal.progress }),
  );
}

export function kitProgramCommand(): CliCommand {
  return new CliCommand('program')
    .description('show the active Blackstart version and the version available for rollback')
    .example('blackstart kit program')
    .handle((session) => {
      const { terminal, io, dataDir } = session;
      const program = runningProgram(session);
      const earlier = earlierPrograms(findWindowContext(io.env).programsDir, program).at(-1) ?? null;
      terminal.document({ program, earlier, event_types: listEventTypes() });
      terminal.line(`Active version: Blackstart ${program.version} (${program.root})`);
      if (earlier !== null) terminal.line(`To roll back to ${earlier.version}, run: blackstart kit rollback REASON`);
      const waiting = describeWaitingUpdate(session.reader().journal, dataDir);
      if (waiting !== null) terminal.line(waiting);
    });
}

export function kitUpdateCommand(): CliCommand {
  return new CliCommand('update')
    .description('test the Blackstart version in the imported kit, then switch to it')
    .option(...BY_OPTION)
    .option('--allow-older <reason>', 'allow a downgrade; requires --by; the reason is recorded')
    .example('blackstart kit update')
    .handle(async (session, options: { by?: string; allowOlder?: string }) => {
      requireNameForOlder(options);
      const program = await changeProgram(session, options.by, (change) => updateProgram(change, options.allowOlder));
      session.terminal.document({ program });
      session.terminal.line(describeUpdate(program));
    });
}

export function describeUpdate({ version }: Program): string {
  return version === VERSION
    ? `Blackstart ${version} is already active.`
    : `Blackstart ${version} ran the demo successfully and is now active. To roll back to ${VERSION}, run: blackstart kit rollback REASON`;
}

export function kitRollbackCommand(): CliCommand {
  return new CliCommand('rollback')
    .description('roll back to the Blackstart version used before the last update')
    .argument('<reason>', 'reason, recorded in the audit log')
    .option(...BY_OPTION)
    .example('blackstart kit rollback "Blank window after the update"')
    .handle(async (session, reason: string, { by }: { by?: string }) => {
      if (reason.trim() === '')
        throw new EngineError('usage', 'A reason is required.', {
          hint: 'Specify the reason for the rollback. It is recorded in the audit log.',
        });
      const program = await changeProgram(session, by, (change) => rollBackProgram(change, reason.trim()));
      session.terminal.document({ program });
      session.terminal.line(`Rolled back to Blackstart ${program.version}.`);
    });
}
