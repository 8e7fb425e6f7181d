/** After a proof: saves its runbook, as the flags say or as the person answers. */
import { InvalidArgumentError } from 'commander';
import { describeError, EngineError } from '../../contract/errors.ts';
import type { KeptRunbook, KnownSecret, ProposedCheck } from '../../contract/proposed-check.ts';
import type { BackupProof } from '../../contract/prove.ts';
import { formatElapsed, formatUtcDateTime } from '../../contract/wording.ts';
import { keepProof, type KeepRequest } from '../../engine/console/runbook-from-proof/keep-proof.ts';
import { proposeRowCount, proposeChecks } from '../../engine/console/runbook-from-proof/propose-checks.ts';
import type { CliCommand } from '../cli-command.ts';
import { isInteractiveSession } from '../run-in-terminal.ts';
import { QuestionCancelled } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { askWhatToKeep, type KeepChoice } from './ask-what-to-keep.ts';
import { withProgressLine } from './print-proof.ts';
import { isProven } from '../../contract/nightly.ts';
import { requireTable } from '../../engine/console/tasks/prove.ts';

type Pair = [name: string, value: string];

export interface KeepOptions {
  save?: boolean;
  name?: string;
  into?: string;
  minRows?: Pair[];
  planted?: Pair;
  appKey?: Pair;
  rehearse?: boolean;
}

function parsePair(text: string): Pair {
  const [, name, value] = /^(.+?)=(.+)$/su.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError('Write both parts, with = between them.');
  return [name, value];
}

function appendMinimum(text: string, before: Pair[] = []): Pair[] {
  if (!/^[^=]+=\d{1,15}$/u.test(text)) throw new InvalidArgumentError('Write it as orders=1200.');
  return [...before, parsePair(text)];
}

export function withKeepOptions(command: CliCommand): CliCommand {
  return command
    .option('--save', 'save NAME.runbook.md with the proposed checks, and rehearse it once, without questions')
    .option('--no-save', 'do not offer to save a runbook')
    .option('--name <name>', 'with --save: name of the runbook (default: that of the backup)')
    .option('--into <folder>', 'with --save: folder for the runbook (default: the current one)')
    .option(
      '--min-rows <table=number>',
      'with --save: fail if the table has fewer rows; 0 turns the check off (repeatable)',
      appendMinimum,
    )
    .option(
      '--planted <table.column=value>',
      'with --save: a value that you know is in the database; a copy without it fails',
      parsePair,
    )
    .option(
      '--app-key <table.column=file>',
      'with --save: check that the key in the file, or in .env#VARIABLE, decrypts the values of this column',
      parsePair,
    )
    .option('--no-rehearse', 'with --save: do not try the new runbook; use this if you do not trust the backup');
}

/** Before the restore, which may take long. */
export function checkKeepOptions({ save, name, into, minRows, planted, appKey, rehearse }: KeepOptions): void {
  const given = {
    name,
    into,
    'min-rows': minRows,
    planted,
    'app-key': appKey,
    'no-rehearse': rehearse === false || undefined,
  };
  const [option] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (save !== true && option !== undefined)
    throw new EngineError('usage', `--${option} works only with --save.`, {
      hint: 'Add --save.',
    });
  if (planted !== undefined && appKey !== undefined)
    throw new EngineError('usage', '--planted and --app-key cannot be combined.', { hint: 'Keep one of them.' });
}

/** @returns null when nothing is to be saved */
export async function keepInTerminal(
  session: Session,
  proven: Pick<KeepRequest, 'proof' | 'passphrase' | 'signal'>,
  options: KeepOptions,
): Promise<KeptRunbook | null> {
  const { proof, signal } = proven;
  if (options.save === false || proof.choice.by === 'auditor' || !isProven(proof.outcome)) return null;
  let choice = choiceOf(session, proof, options);
  if (options.save === true) return save(session, { ...proven, ...choice });
  if (proof.runbook !== null) return null;
  if (!isInteractiveSession(session)) {
    session.terminal.line('  To keep checks and restore commands as a runbook, add --save.');
    return null;
  }
  for (;;) {
    try {
      choice = await askWhatToKeep(session, choice, signal);
      return await save(session, { ...proven, ...choice });
    } catch (thrown) {
      if (thrown instanceof QuestionCancelled) return null;
      if (!(thrown instanceof EngineError) || signal?.aborted === true) throw thrown;
      session.terminal.progress(describeError(thrown));
    }
  }
}

function choiceOf({ path }: Session, proof: BackupProof, options: KeepOptions): KeepChoice {
  const { name = proof.backup.name, into = '.', minRows = [], planted, appKey, rehearse } = options;
  const proposed = proposeChecks(proof);
  const own = minRows.map(([table, limit]): ProposedCheck => ({
    ...proposeRowCount(proof, requireTable(proof, table), Math.max(1, Number(limit))),
    ticked: Number(limit) > 0,
  }));
  const knownSecret: KnownSecret | undefined =
    (planted && { place: planted[0], value: planted[1] }) ??
    (appKey && { place: appKey[0], key_file: path(appKey[1]) });
  return {
    name,
    into: path(into),
    rehearse,
    knownSecret,
    checks: [...own, ...proposed.filter(({ id }) => !own.some((one) => one.id === id))],
  };
}

async function save(session: Session, request: KeepRequest): Promise<KeptRunbook> {
  const folder = await session.signing();
  const kept = await withProgressLine(session, (onProgress) => {
    const onStage = (doing: string): void =>
      onProgress({
        doing,
        level: 'restored',
        done_bytes: null,
        total_bytes: null,
        elapsed_ms: 0,
        left_ms: null,
        tables: [],
      });
    return keepProof(folder, { ...request, onProgress, onStage });
  });
  printKept(session, kept);
  return kept;
}

function printKept(
  { terminal, command }: Session,
  { id, path, proof, steps, untried, rehearsal, good_until }: KeptRunbook,
): void {
  const good = terminal.paint('green', '✓');
  terminal.line();
  terminal.line(`Saved ${path} and added it to this laptop as the draft ${id}.`);
  for (const { title, ok, found } of proof.checks)
    terminal.line(`  ${ok ? good : terminal.paint('red', '✕')} ${title}: ${found}`);
  terminal.line(
    good_until === null
      ? terminal.paint('red', `Not proven: ${proof.summary}`)
      : `${proof.level === 'key-proven' ? 'The key opens the stored secrets. ' : ''}Proven until ${formatUtcDateTime(good_until)} (proof ${proof.id}).`,
  );
  terminal.line();
  for (const { title, tried, took_ms } of steps)
    terminal.line(
      tried
        ? `  ${good} ${title} (${formatElapsed(took_ms ?? 0)})`
        : `  ${terminal.paint('amber', '? Untried:')} ${title}`,
    );
  terminal.line(untried ?? 'The commands of these steps have just worked on this laptop.');
  terminal.line();
  if (rehearsal?.ok === false) terminal.line(`See why:     ${command(['status', rehearsal.run])}`);
  terminal.line(`Read it:     ${command(['runbook', 'show', id])}`);
  terminal.line(`Sign it:     ${command(['runbook', 'add', path, '--sign'])}`);
  terminal.line(`Rehearse it: ${command(['run', id, '--mode', 'rehearsal'])}`);
}
