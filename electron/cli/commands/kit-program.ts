/**
 * Commands that pack Blackstart itself into a kit, and that test, activate or roll back that version on another laptop.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { toDiskError } from '../../engine/base/files/durable-file.ts';
import { listEventTypes } from '../../engine/record/journal/event-types.ts';
import type { Program } from '../../engine/base/platform/chosen-program.ts';
import { VERSION } from '../../engine/base/platform/version.ts';
import {
  earlierPrograms,
  rollBackProgram,
  updateProgram,
  type ProgramChange,
} from '../../engine/console/installation/change-program.ts';
import { findWindowContext, findWindowProblem } from '../../engine/console/installation/find-window.ts';
import {
  packPeople,
  packProgram,
  packRunbooks,
  type PackedRunbooks,
} from '../../engine/console/installation/pack-kit.ts';
import { describeWaitingUpdate } from '../../engine/console/installation/program-rows.ts';
import { listAddedServers } from '../../engine/backup/servers/added-servers.ts';
import { listBuildsIn, SERVER_NAMES, seriesOf, SERVERS } from '../../engine/backup/servers/pinned-builds.ts';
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

export function kitPackCommand(): CliCommand {
  return new CliCommand('pack')
    .description('copy Blackstart, signed runbooks and enrolled people into a kit folder')
    .argument('<folder>', 'kit folder; created if it does not exist')
    .option('--no-program', 'do not include Blackstart itself')
    .example('blackstart kit pack /media/usb/kit')
    .handle(async (session, named: string, options: { program: boolean }) => {
      const { terminal, io, dataDir } = session;
      const [folder, place] = [session.path(named), findWindowContext(io.env)];
      const { journal, added } = session.writer();
      try {
        mkdirSync(folder, { recursive: true });
        if (options.program) terminal.progress(`Packing Blackstart ${VERSION}`);
        const program = options.program
          ? await interruptible(['SIGINT', 'SIGTERM'], (signal) => packProgram(folder, place, signal))
          : null;
        const runbooks = await packRunbooks(folder, { journal, dataDir, added: added.list() });
        const people = packPeople(folder, journal);
        terminal.document({ program, runbooks, people });
        if (program !== null)
          terminal.line(`Blackstart: ${program.archive}. To set up a new laptop, run ${program.script}.`);
        const problem = program === null ? null : findWindowProblem(place);
        if (problem !== null) terminal.line(`  ! ${problem}`);
        printPackedRunbooks(session, runbooks);
        terminal.line(`People: ${people.join(', ') || 'none'}.`);
        printMissingServers(session, folder);
        terminal.line(`Add backups and tools to the folder, then run: ${session.command(['kit', 'sign', folder])}`);
      } catch (thrown) {
        throw toDiskError(thrown, `writing ${folder}`);
      }
    });
}

function printPackedRunbooks({ terminal, command }: Session, { packed, left_out, outside }: PackedRunbooks): void {
  terminal.line(`Runbooks (including the files and backups in their folders): ${packed.join(', ') || 'none'}.`);
  for (const { from, why } of left_out)
    terminal.line(
      `  ! Skipped ${from}. ${why ?? `It is not signed. Review it, then run: ${command(['runbook', 'add', from, '--sign'])}`}`,
    );
  for (const { runbook, at } of outside)
    terminal.line(
      `  ! ${runbook} reads its backup from ${at}. If that path does not exist on the other laptop, copy the backup to backups/ in the kit and use /media/kit/backups/… in the runbook.`,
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

function printMissingServers(session: Session, kit: string): void {
  const inKit = listBuildsIn(kit).map(({ name, version }) => `${name}@${seriesOf(name, version)}`);
  for (const name of SERVER_NAMES)
    for (const { version } of listAddedServers(session.dataDir, name)) {
      const series = seriesOf(name, version);
      const add = session.command(['kit', 'add', `${name}@${series}`, '--save', join(kit, 'servers')]);
      if (!inKit.includes(`${name}@${series}`))
        session.terminal.line(
          `  ! ${SERVERS[name].title} ${series} is not in the kit. To add it while online, run: ${add}`,
        );
    }
}
