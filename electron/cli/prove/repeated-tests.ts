/** Implements `prove --all`, `--bisect` and `--pick`. */
import { Option } from 'commander';
import { describeError, EngineError, toEnvelope } from '../../contract/errors.ts';
import { EXIT, exitStatusOf, type ExitStatus } from '../../contract/exit-codes.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import type { NightlyResult } from '../../contract/nightly.ts';
import { shellWord } from '../../contract/quoting.ts';
import { formatUtcDateTime, pluralize } from '../../contract/wording.ts';
import { isPng } from '../../engine/audit-log/witnesses/read-png.ts';
import { readQrCode } from '../../engine/audit-log/witnesses/read-paper.ts';
import type { AuditorPick } from '../../engine/features/nightly/auditor-pick.ts';
import { deliverResult } from '../../engine/features/nightly/deliver-result.ts';
import { loadNetworkFile, NO_NETWORK_FILE } from '../../engine/features/nightly/network-file.ts';
import { emptyNightlyResult, testAll } from '../../engine/features/nightly/run-nightly.ts';
import { withPublishedKit } from '../../engine/features/nightly-server/publish-kit.ts';
import { reachBackups } from '../../engine/features/nightly/reach-backups.ts';
import { killedRunResult, withTimeLimit } from '../../engine/features/nightly/time-limit.ts';
import { recordUnfinishedNightlyRun } from '../../engine/features/nightly/untested-nights.ts';
import { attempt } from '../../engine/base/platform/attempt.ts';
import { type CliCommand, givenFlags } from '../cli-command.ts';
import type { Session } from '../session.ts';
import { withNightlyOptions } from './nightly-options.ts';
import { openBackup, refuseSeveral, sourceOf, type SourceOptions } from './open-backup.ts';
import { isNightlyRunSuccessful, outcomeSign, printNightlyResult } from './print-nightly-run.ts';
import { CLEAR_LINE, withProgressLine } from './print-restore-test.ts';
import { findSinceWhen } from '../../engine/features/test-and-restore/test-backup.ts';
import { resolveChannels, type NightlyOptions } from '../../engine/features/nightly/schedule.ts';
import { wholeNumber } from '../option-values.ts';

export interface RepeatedTestOptions extends NightlyOptions, SourceOptions, SampleOptions {
  all?: boolean;
  dryRun?: boolean;
  reportKilled?: boolean;
  bisect?: boolean;
  crossChecks?: number;
}

export interface SampleOptions {
  runbook?: string;
  pick?: string;
  pickQr?: string;
  recordRows?: boolean;
}

type Options = RepeatedTestOptions & { by: string };

const SNAPSHOT_WORK = { refresh: 'Refreshing', check: 'Checking', rehearse: 'Rehearsing' };

export const SOURCE_FLAGS = [
  '--passphrase-file',
  '--passphrase-env',
  '--key-file',
  '--database',
  '--stanza',
  '--endpoint',
  '--region',
  '--credentials',
  '--ca',
  '--wal',
];
const NIGHTLY_RUN_FLAGS = [
  '--older-every',
  '--skip',
  '--prometheus',
  '--mail',
  '--webhook-file',
  '--webhook-service',
  '--only-problems',
  '--time-limit',
  '--dry-run',
  '--report-killed',
  '--network-file',
];
const PICK_FLAGS = ['--pick', '--pick-qr'];
const NEEDS = new Map<string, string[]>([
  ...NIGHTLY_RUN_FLAGS.map((flag): [string, string[]] => [flag, ['--all']]),
  ['--cross-checks', ['--bisect']],
  ['--record-rows', PICK_FLAGS],
  ['--runbook', ['--bisect', ...PICK_FLAGS]],
]);
const COMPATIBLE_FLAGS = new Map<string, (other: string) => boolean>([
  ['--all', (other) => ['--by', ...NIGHTLY_RUN_FLAGS].includes(other)],
  ['--bisect', (other) => ['--by', '--cross-checks', '--runbook', ...SOURCE_FLAGS].includes(other)],
  ['--compare', (other) => ['--by', '--restore-point', '--report', ...SOURCE_FLAGS].includes(other)],
  ['--accept', (other) => other === '--by'],
  ['--pick', (other) => !['--restore-point', '--time', '--save', '--pick-qr'].includes(other)],
  ['--pick-qr', (other) => !['--restore-point', '--time', '--save'].includes(other)],
]);

export function withRepeatedTestOptions(command: CliCommand): CliCommand {
  command
    .optionsGroup('Nightly run (see also: blackstart timer set):')
    .option('--all', 'test the backups of all your own runbooks, and refresh and check their snapshots')
    .option(
      '--dry-run',
      'only locate each backup, try its key and compare production with its snapshot; do not restore, copy or notify',
    )
    .addOption(new Option('--network-file <file>', 'used by the scheduler to load proxy and CA settings').hideHelp())
    .addOption(
      new Option('--report-killed', 'used by the scheduler to report that the nightly run was killed').hideHelp(),
    );
  return withNightlyOptions(command)
    .optionsGroup('Older restore points:')
    .option('--bisect', 'search for the first restore point that fails')
    .option(
      '--cross-checks <count>',
      'extra restore points to test after the search, to confirm its result (default: 2)',
      wholeNumber(),
    )
    .option('--pick <words>', 'seed that selects the restore point and rows to test, for example from an auditor')
    .option('--pick-qr <picture>', 'read the seed from a PNG image of a QR code')
    .option('--record-rows', 'permanently store the sampled rows in the audit log')
    .option('--runbook <runbook>', 'use the checks from this runbook (default: the runbook that checks this backup)')
    .hook('preAction', () => refuseIgnoredOptions(command));
}

/**
 * Rejects options that would be silently ignored, so a user who passes --mail does not wait for an email that is never
 * sent.
 */
function refuseIgnoredOptions(command: CliCommand): void {
  const refuse = (message: string): never => {
    throw new EngineError('usage', message, { hint: 'For help, run: blackstart prove --help' });
  };
  const given = givenFlags(command);
  for (const flag of given) {
    const needed = NEEDS.get(flag) ?? [flag];
    if (!needed.some((one) => given.includes(one))) refuse(`${flag} requires ${needed.join(' or ')}.`);
    const other = given.find((one) => one !== flag && COMPATIBLE_FLAGS.get(flag)?.(one) === false);
    if (other !== undefined) refuse(`${flag} and ${other} cannot be used together.`);
  }
  if (given.includes('--all') && command.args.length > 0)
    refuse('--all does not accept a path. It tests the backups of your runbooks.');
  if (given.includes('--accept') && command.args.length > 0)
    refuse('--accept takes only the ID from the warning, not a path.');
  if (given.includes('--bisect') && command.args.length > 1)
    refuse('--bisect accepts only one path. If you used a pattern, put it in quotes.');
}

export async function runNightlyTests(session: Session, options: Options, signal: AbortSignal): Promise<ExitStatus> {
  const { terminal, folderOptions } = session;
  const channels = resolveChannels(options, session.path);
  // Without the settings, local backups can still be tested, and a store that is unreachable is "not verified".
  if (options.networkFile !== undefined && !loadNetworkFile(session.path(options.networkFile), folderOptions.env))
    terminal.progress(NO_NETWORK_FILE);
  if (options.dryRun === true) return runDry(session, options);
  const { clock } = folderOptions;
  let result: NightlyResult;
  let failure: ExitStatus = EXIT.bad;
  const prove = async (limited: AbortSignal): Promise<NightlyResult> => {
    const folder = await session.signing();
    const night = await testAll(folder, {
      ...options,
      signal: limited,
      onBackup: ({ runbook, check }) => terminal.progress(`  Testing ${runbook.front.id}, ${check.id}…`),
      onApplication: ({ front }) => terminal.progress(`  Starting the ${front.system} application…`),
      onSnapshot: (system, doing) => terminal.progress(`  ${SNAPSHOT_WORK[doing]} the snapshot of ${system}…`),
    });
    if (night.backups.length === 0) failure = EXIT.notFound;
    return withPublishedKit(folder, night, limited);
  };
  try {
    const limitS = options.timeLimit ?? Infinity;
    result =
      options.reportKilled === true ? killedRunResult(clock) : await withTimeLimit({ clock, limitS, signal }, prove);
  } catch (thrown) {
    result = emptyNightlyResult(clock, describeError(thrown));
    failure = exitStatusOf(toEnvelope(thrown).code);
  }
  const delivered = await deliverResult(folderOptions, result, channels);
  // This follows the delivery, because the data folder may be the reason why the run did not finish.
  if (result.systems === undefined && failure !== EXIT.locked)
    attempt(() => recordUnfinishedNightlyRun(session.writer().journal, delivered.summary));
  terminal.document(delivered);
  printNightlyResult(session, delivered);
  return isNightlyRunSuccessful(delivered) ? EXIT.good : failure;
}

async function runDry({ terminal, signing }: Session, { skip }: Options): Promise<ExitStatus> {
  const problems = await signing()
    .then((folder) => reachBackups(folder, skip))
    .catch((thrown: unknown) => [`The backups could not be checked. ${describeError(thrown)}`]);
  terminal.document({ problems });
  for (const problem of problems) terminal.line(`${outcomeSign(terminal, 'warn')} ${problem}`);
  if (problems.length > 0) return EXIT.bad;
  terminal.line('All backups were found, and all keys are available. Nothing was restored or sent.');
  return EXIT.good;
}

export async function searchSinceWhen(
  session: Session,
  path: string,
  options: Options,
  signal: AbortSignal,
): Promise<ExitStatus> {
  const { terminal, io } = session;
  const opened = await openBackup(session, sourceOf(session, path, options), signal, undefined, refuseSeveral);
  const { name, summary, copies, other_stanzas: stanzas = [] } = opened.backup;
  terminal.line(`${terminal.paint('bold', name)}: ${summary}`);
  const search = await withProgressLine(session, (onProgress) =>
    findSinceWhen(session.writer(), {
      ...options,
      ...opened,
      signal,
      onProgress,
      onChecked(one) {
        if (io.stderr.isTTY) io.stderr.write(CLEAR_LINE);
        const named = one.summary.includes(one.copy.name) ? '' : `${one.copy.name}: `;
        terminal.line(
          `  ${outcomeSign(terminal, one.outcome)} ${one.is_cross_check ? 'Cross-check: ' : ''}${named}${one.summary}`,
        );
      },
    }),
  ).finally(() => opened.passphrase?.fill(0));
  terminal.document({ ...search, other_stanzas: stanzas });
  terminal.line(`\n${terminal.paint('bold', search.summary)}`);
  terminal.line(
    search.runbook === null
      ? 'No runbook checks this backup, so "good" only means that a restore point can be restored and is not empty.'
      : `Checks taken from runbook ${search.runbook}.`,
  );
  if (search.not_checked.length > 0) {
    terminal.line(
      `Not checked: ${copies.length - search.checked.length} of ${copies.length} restore points. To check them all, add --cross-checks ${copies.length}.`,
    );
    for (const { from, to, count } of search.not_checked)
      terminal.line(count === 1 ? `  ${from}` : `  ${from} to ${to} (${count})`);
  }
  if (stanzas.length > 0)
    terminal.line(`Other backups at this location were not searched (use --stanza): ${stanzas.join(', ')}`);
  return search.answer === 'not-broken' ? EXIT.good : EXIT.bad;
}

export function readSampleSeed(session: Session, { pick, pickQr }: SampleOptions): string | undefined {
  if (pickQr === undefined) return pick;
  const bytes = session.read(pickQr, SIZE_LIMITS.picture);
  if (isPng(bytes)) return readQrCode(bytes);
  throw new EngineError('refused', `${pickQr} is not a PNG image.`, {
    hint: 'Convert the image to PNG, or pass the text of the QR code to --pick.',
  });
}

export function printPick({ terminal }: Session, { proof, rows, earlier }: AuditorPick, recordRows = false): void {
  const { among, draw, words: used = '' } = proof.choice;
  terminal.line(
    `Seed "${used}" selects restore point ${draw?.position ?? 0} of ${among} (oldest first): ${proof.copy.name}`,
  );
  terminal.line(
    `  To reproduce: echo $(( 0x$(printf %s ${shellWord(used)} | ${process.platform === 'darwin' ? 'shasum -a 256' : 'sha256sum'} | cut -c1-12) % ${among} + 1 ))`,
  );
  if (earlier.length > 0)
    terminal.line(
      terminal.paint('amber', `This backup has ${pluralize(earlier.length, 'earlier sample', 'earlier samples')}:`),
    );
  for (const one of earlier)
    terminal.line(`  ${formatUtcDateTime(one.at)}, "${one.words}", ${one.copy}: ${one.outcome ?? 'did not finish'}`);
  if (rows.length === 0) terminal.line('No rows could be sampled from this restore point.');
  else
    terminal.line(
      recordRows ? 'Sampled rows (stored in the audit log):' : 'Sampled rows (shown here only, not recorded):',
    );
  for (const { title, text } of rows) terminal.line(`  ${title}`, `      ${text}`);
}
