/** `keys create` splits a key and prints a share sheet for each custodian. */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { type RecoveryKeyView, findSplitDetails } from '../../contract/key-register.ts';
import {
  MAX_SHEETS,
  NEW_KEY_ADVICE,
  NewKeyKind,
  OLD_SHEETS_STILL_WORK,
  SHEET_RETENTION_WARNINGS,
} from '../../contract/share-sheets.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { pluralize } from '../../contract/wording.ts';
import { withDiskErrors, writeSecretDurably } from '../../engine/base/files/durable-file.ts';
import { isFolder } from '../../engine/base/files/file-access.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import {
  chooseRecoveryKey,
  type ChosenKey,
  requireKeyForAction,
} from '../../engine/features/keys/choose-recovery-key.ts';
import { draftShares, type SharesDraft, requireThreshold } from '../../engine/features/keys/shares-draft.ts';
import { SheetReadBack } from '../../engine/keys/register/read-back.ts';
import { type KeyRegisterHost, requireKey } from '../../engine/keys/register/register.ts';
import { keyView } from '../../engine/keys/register/view-register.ts';
import { requireSplitProgram } from '../../engine/keys/sheet/split-key.ts';
import {
  askBackups,
  askKeyId,
  askKeySource,
  askPlan,
  askSheetDestination,
  type CreateOptions,
  namesIn,
  type SheetDestination,
  sheetDestinationOf,
} from '../ask-new-shares.ts';
import { untilAccepted } from '../ask-line.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { SNAPSHOT_ESCROW } from '../../contract/snapshot.ts';
import { BY_OPTION, wholeNumber } from '../option-values.ts';
import type { Session } from '../session.ts';
import { printNextStep, readBackSheets } from './keys-read-back.ts';

interface CreatedShares {
  key: string;
  version: number;
  generation: number;
  threshold: number;
  total: number;
  wrapped: boolean;
  files: string[];
  warnings: readonly string[];
}

export function keysCreateCommand(): CliCommand {
  return new CliCommand('create')
    .description('split a key among custodians and print share sheets that also work without Blackstart')
    .option('--key <id>', 'short name for the key, by which later commands refer to it')
    .option('--backups <place>', 'folder, repository or URL of the backups encrypted with the key')
    .option('--people <name...>', 'custodians; a single custodian gets a sealed copy of the full key')
    .option('--threshold <k>', 'number of shares required to reconstruct the key', wholeNumber(1, MAX_SHEETS))
    .option('--secret-file <file>', 'passphrase or key file; - reads standard input')
    .option('--snapshot-key', 'split the key that opens the recovery kit and the snapshots')
    .choiceOption('--generate <kind>', 'generate a new key and show it once', NewKeyKind.options)
    .option('--new-key-file <file>', 'with --generate: write the key to this new file instead of showing it')
    .option('--unused-key', 'skip the decryption test because no backup uses the key yet')
    .option('--printer [name]', 'print the share sheets with lp; default: the system default printer')
    .option('--folder <dir>', 'write the share sheets to this folder as printable HTML files')
    .option(
      '--reshare',
      're-split the enrolled key; the custodians, threshold and organisation default to the current ones',
    )
    .option('--shares <file...>', 'with --reshare: photos or files of a quorum of old share sheets, instead of the key')
    .option('--rotate', 'replace the enrolled key with a new one')
    .option('--title <text>', 'name of the backups, as printed on the share sheets')
    .option('--organisation <name>', 'organisation name for the share sheet header')
    .option('--stanza <name>', 'pgBackRest stanza; restic host, tag or path; Borg series')
    .option('--endpoint <url>', 'object store endpoint, if not AWS')
    .option('--ca <file>', 'certificate of the private CA of the object store')
    .option('--region <name>', 'object store region')
    .option('--credentials <source>', 'object store credentials, as for "prove"; not printed on the share sheets')
    .option(...BY_OPTION)
    .note(
      'In a terminal, this command prompts for missing options and then reads the share sheets back. Otherwise, finish with "keys read-back".',
    )
    .example(
      'blackstart keys create --key workshop --backups /mnt/restic --secret-file password.txt --people Nina,Tomas,Aylin,Jonas,Mira --threshold 3 --folder /dev/shm/sheets',
    )
    .handle(create);
}

async function create(session: Session, given: CreateOptions): Promise<ExitStatus> {
  validateShareNumbers(session, given);
  validateOptions(session, given);
  const givenPlace = sheetDestinationOf(session, given);
  const folder = await session.signing();
  const { host } = folder.escrow;
  const { terminal } = session;
  const replaced = await askReplacedKey(session, host, given);
  const options = replaced === null ? given : { ...given, key: replaced.key };
  const plan = await askPlan(session, host, options, replaced && findSplitDetails(replaced));
  if (plan.people.length > 1) requireSplitProgram(host.env);
  const chosen = await chooseKey(session, folder, options);
  try {
    for (const warning of chosen.warnings) terminal.progress(warning);
    if (chosen.wrapping !== null && plan.people.length > 1) terminal.progress(chosen.wrapping);
    const draft = await draftShares(host, chosen, { ...plan, by: actorName(options.by) });
    const files =
      givenPlace === null
        ? await untilAccepted(session, async () =>
            outputSheets(session, draft, await askSheetDestination(session, host, chosen.key)),
          )
        : outputSheets(session, draft, givenPlace);
    if (givenPlace !== null) terminal.progress(SHEET_RETENTION_WARNINGS['folder' in givenPlace ? 'folder' : 'printer']);
    const { key, version, generation, threshold, total } = await draft.enroll();
    handOverNewKey(session, chosen, options.newKeyFile);
    if (chosen.as === 'reshare') terminal.line(`${terminal.paint('amber', '!')} ${OLD_SHEETS_STILL_WORK}`);
    const made = {
      key,
      version,
      generation,
      threshold,
      total,
      wrapped: draft.layout.wrapped_sha256 !== null,
      files,
      warnings: chosen.warnings,
    };
    return await finish(session, new SheetReadBack(host, key, draft.plan.by), made);
  } finally {
    chosen.secret.fill(0);
  }
}

/** Returns the key that gets new sheets, or null for a new key. */
async function askReplacedKey(
  session: Session,
  host: KeyRegisterHost,
  { key, snapshotKey, reshare, rotate }: CreateOptions,
): Promise<RecoveryKeyView | null> {
  if (reshare !== true && rotate !== true) return null;
  const id = key ?? (snapshotKey === true ? SNAPSHOT_ESCROW : await askKeyId(session, null));
  const register = host.registerState();
  return keyView(register, requireKey(register, id), host.clock.now());
}

async function finish(session: Session, readBack: SheetReadBack, made: CreatedShares): Promise<ExitStatus> {
  if (session.terminal.interactive) {
    const { status, document } = await readBackSheets(session, readBack);
    session.terminal.document({ ...made, ...document });
    return status;
  }
  printNextStep(session, readBack);
  session.terminal.document({ ...made, finished: false, unread: readBack.progress().unread, proven: false });
  return EXIT.good;
}

/** Impossible numbers are reported before anything that is merely missing. */
function validateShareNumbers({ path }: Session, { people, threshold, shares = [] }: CreateOptions): void {
  // `--shares` takes files here, but a count in most other secret sharing tools.
  const count = shares.length === 1 ? shares.find((one) => /^\d+$/u.test(one) && !existsSync(path(one))) : undefined;
  if (count !== undefined) {
    if (threshold !== undefined) requireThreshold(threshold, Number(count));
    throw new EngineError('usage', '--shares takes the files of old share sheets, not a number.', {
      hint: 'To set the number of shares, name one custodian per share with --people.',
    });
  }
  if (people !== undefined && threshold !== undefined) requireThreshold(threshold, namesIn(people).length);
}

function validateOptions({ terminal, path }: Session, options: CreateOptions): void {
  const { secretFile, generate, shares, printer, folder, reshare: again, rotate, newKeyFile } = options;
  const groups = [
    { '--secret-file': secretFile, '--generate': generate, '--shares': shares, '--snapshot-key': options.snapshotKey },
    { '--printer': printer, '--folder': folder },
    { '--reshare': again, '--rotate': rotate },
  ];
  for (const group of groups) {
    const given = Object.entries(group).flatMap(([flag, value]) => (value === undefined ? [] : [flag]));
    if (given.length > 1)
      throw new EngineError('usage', `${given.join(' and ')} cannot be used together.`, {
        hint: 'Specify only one of them.',
      });
  }
  if (generate !== undefined && newKeyFile === undefined && !terminal.interactive)
    throw new EngineError(
      'usage',
      'A new key is only shown in a terminal, because redirected output may end up in a log.',
      {
        hint: 'Add --new-key-file FILE, and configure the backup job to use that file.',
      },
    );
  if (newKeyFile !== undefined && generate === undefined)
    throw new EngineError('usage', '--new-key-file requires --generate.', {
      hint: 'Add --generate, or provide an existing key with --secret-file.',
    });
  if (newKeyFile !== undefined && (existsSync(path(newKeyFile)) || !isFolder(dirname(path(newKeyFile)))))
    throw new EngineError('refused', `${newKeyFile} already exists, or its parent folder does not exist.`, {
      hint: 'Specify a new file in an existing folder.',
    });
  for (const [flag, text] of [
    ['--title', options.title],
    ['--organisation', options.organisation],
  ] as const)
    if (text !== undefined && !/^\P{C}{1,100}$/u.test(text))
      throw new EngineError('usage', `${flag} is empty, too long, or contains non-printable characters.`, {
        hint: 'Use a single line of at most 100 characters.',
      });
}

async function chooseKey(session: Session, folder: DataFolder, options: CreateOptions): Promise<ChosenKey> {
  const as = options.reshare === true ? 'reshare' : options.rotate === true ? 'rotate' : 'new';
  const by = actorName(options.by);
  if (options.snapshotKey === true)
    return chooseRecoveryKey(folder, {
      key: options.key ?? SNAPSHOT_ESCROW,
      title: options.title,
      as,
      from: { snapshots: true },
      by,
      backups: null,
    });
  let { key } = options;
  if (key !== undefined) requireKeyForAction(folder.escrow.host, { key, as });
  const once = async (): Promise<ChosenKey> => {
    const backups = await askBackups(session, folder.escrow.host, options, as !== 'new');
    const id = key ?? (await askKeyId(session, backups));
    const before = requireKeyForAction(folder.escrow.host, { key: id, as });
    key = id;
    const from = await askKeySource(session, options, before);
    return chooseRecoveryKey(folder, {
      key: id,
      title: options.title,
      as,
      from,
      by,
      backups,
      isUnused: options.unusedKey,
    });
  };
  const isAsked =
    session.terminal.interactive && (options.secretFile ?? options.generate ?? options.shares) === undefined;
  return isAsked ? untilAccepted(session, once) : once();
}

/** Prints or saves the share sheets, and returns the paths of any files written. */
function outputSheets({ terminal }: Session, draft: SharesDraft, place: SheetDestination): string[] {
  const { people, threshold } = draft.plan;
  const files = 'folder' in place ? draft.writePages(place.folder) : [];
  if ('printer' in place) draft.print(place.printer);
  const what =
    people.length === 1
      ? 'One sealed copy'
      : `${pluralize(people.length, 'share sheet', 'share sheets')} (any ${threshold} reconstruct the key)`;
  terminal.line(
    `${what}: ${files.length === 0 ? 'sent to the printer.' : 'open each file in a browser and print it.'}`,
  );
  for (const [at, name] of people.entries()) terminal.line(`  ${files[at] ?? `Sheet ${at + 1}`}  ${name}`);
  return files;
}

function handOverNewKey({ terminal, path, io }: Session, { made, secret }: ChosenKey, file: string | undefined): void {
  if (made === null) return;
  if (file === undefined) io.stderr.write(`\nNew key (shown only once):\n\n  ${secret.toString('latin1')}\n\n`);
  else {
    withDiskErrors(`writing the new key to ${file}`, () => {
      writeSecretDurably(path(file), Buffer.concat([secret, Buffer.from('\n')]));
    });
    terminal.line(`Wrote the new key to ${path(file)}.`);
  }
  if (made.recipient !== null) terminal.line(`Public key: ${made.recipient}`);
  terminal.line(`${NEW_KEY_ADVICE[made.kind]} The key is not verified until it has decrypted a backup.`);
}
