/** `keys read-back` completes the setup started by `keys create`, either immediately or later. */
import { judgeRecord } from '../../contract/judge-verification.ts';
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import type { VerificationRecord } from '../../contract/key-register.ts';
import { isEscrowFinished } from '../../contract/share-sheets.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { pluralize, toSentence } from '../../contract/wording.ts';
import type { ShareInput } from '../../engine/keys/quorum/quorum.ts';
import { defineBackupSet } from '../../engine/keys/register/backup-sets.ts';
import { SheetReadBack, type SheetReading } from '../../engine/keys/register/read-back.ts';
import { askLine, untilAccepted } from '../ask-line.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName, listShareFiles, readShareInputs } from '../keys-input.ts';
import { BY_OPTION } from '../option-values.ts';
import { printVerificationResult } from '../print-verification.ts';
import type { Session } from '../session.ts';
import { typeSheet } from '../type-sheet.ts';
import type { ShareScheme } from '../../contract/recovery-keys.ts';
import { joinPages } from '../../contract/join-pages.ts';
import { readShareFiles } from '../../engine/keys/register/recovery-key-access.ts';
import { TYPED_SHEET } from '../../contract/sheet-lines.ts';
import { isRemoteLocation } from '../../contract/repository-address.ts';

interface ReadBackOptions {
  key: string;
  sheets?: string[];
  backups?: string;
  by?: string;
}

type Reading = SheetReading & { file: string };

interface ReadBackDocument {
  key: string;
  finished: boolean;
  unread: ReturnType<SheetReadBack['progress']>['unread'];
  proven: boolean;
  sheets: Reading[];
  verification: Awaited<ReturnType<typeof prove>> | null;
}

export function keysReadBackCommand(): CliCommand {
  return new CliCommand('read-back')
    .description(
      'finish share setup: read back the printed share sheets and decrypt a backup with the reconstructed key',
    )
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option('--sheets <file...>', 'photos, scans or typed text files of the share sheets, or a folder of them')
    .option('--backups <place>', 'backup location, if not passed to "keys create"')
    .option(...BY_OPTION)
    .note('Without --sheets, this command prompts for each sheet. Exit code 5 means that share setup is not finished.')
    .example('blackstart keys read-back --key workshop --sheets 1.jpg 2.jpg 3.jpg 4.jpg 5.jpg')
    .handle(async (session, { key, sheets, backups, by }: ReadBackOptions) => {
      const { host } = (await session.signing()).escrow;
      const readBack = new SheetReadBack(host, key, actorName(by));
      if (sheets === undefined && !session.terminal.interactive)
        throw new EngineError('usage', '--sheets is required without a terminal.', {
          hint: 'Provide a photo, scan or typed text file for each share sheet.',
        });
      if (backups !== undefined)
        defineBackupSet(
          host,
          key,
          { samples: isRemoteLocation(backups) ? backups : session.path(backups) },
          actorName(by),
        );
      const { status, document } = await readBackSheets(session, readBack, sheets);
      session.terminal.document(document);
      return status;
    });
}

/** Prompts for each sheet if `files` is undefined. */
export async function readBackSheets(
  session: Session,
  readBack: SheetReadBack,
  files?: readonly string[],
): Promise<{ status: ExitStatus; document: ReadBackDocument }> {
  try {
    const readings = await (files === undefined
      ? askForSheets(session, readBack)
      : readFiles(session, readBack, files));
    const record = readBack.needed === 0 && !readBack.progress().is_proven ? await prove(session, readBack) : null;
    const { unread, is_proven } = readBack.progress();
    const isFinished = isEscrowFinished(readBack.progress());
    printNextStep(session, readBack);
    const isBad =
      (record !== null && judgeRecord(record) !== 'passed') || readings.some(({ result }) => result !== 'match');
    return {
      status: isBad ? EXIT.bad : isFinished ? EXIT.good : EXIT.waiting,
      document: {
        key: readBack.key,
        finished: isFinished,
        unread,
        proven: is_proven,
        sheets: readings,
        verification: record,
      },
    };
  } finally {
    readBack.forget();
  }
}

/** An unreadable file does not prevent the remaining files from being read. */
async function readFiles(session: Session, readBack: SheetReadBack, named: readonly string[]): Promise<Reading[]> {
  const inputs = new Array<ShareInput>();
  const readings = new Array<Reading>();
  const note = (file: string, thrown: unknown): void => {
    if (!(thrown instanceof EngineError) || thrown.code !== 'refused') throw thrown;
    session.terminal.line(`${session.terminal.paint('red', '✕')} ${thrown.message} ${thrown.hint ?? ''}`);
    readings.push({ file, x: null, result: 'unreadable', detail: thrown.message });
  };
  for (const path of listShareFiles(session, named)) {
    try {
      inputs.push(...readShareFiles([path], 'ssss'));
    } catch (thrown) {
      note(basename(path), thrown);
    }
  }
  for (const input of joinPages(inputs))
    await readOne(session, readBack, input).then(
      (reading) => readings.push(reading),
      (thrown: unknown) => note(input.label, thrown),
    );
  return readings;
}

async function readOne({ terminal }: Session, readBack: SheetReadBack, input: ShareInput): Promise<Reading> {
  const reading = await readBack.read(input);
  terminal.line(
    reading.result === 'match'
      ? `${terminal.paint('green', '✓')} ${nameOf(readBack, reading.x ?? 1)}: matches.`
      : `${terminal.paint('red', '✕')} ${input.label}: ${reading.detail}`,
  );
  return { ...reading, file: input.label };
}

function nameOf({ generation }: SheetReadBack, x: number): string {
  return `Sheet ${x}, ${generation.shares.get(x)?.custody?.custodian ?? 'no custodian'}`;
}

/** Prompts for the unread sheets first, then for as many others as are needed to reach the threshold. */
async function askForSheets(session: Session, readBack: SheetReadBack): Promise<Reading[]> {
  const { unread, is_proven: isVerified } = readBack.progress();
  const others = [...readBack.generation.shares.keys()].filter((x) => !unread.includes(x));
  const readings: Reading[] = [];
  if (unread.length > 0)
    session.terminal.progress(
      '\nRead back each printed share sheet to catch misprints now rather than during an incident.',
    );
  for (const x of [...unread, ...others]) {
    if (others.includes(x)) {
      if (isVerified || readBack.needed === 0) break;
      session.terminal.progress(
        `Testing the key requires ${pluralize(readBack.needed, 'more share sheet', 'more share sheets')}.`,
      );
    }
    while (!readBack.held.includes(x)) {
      const reading = await untilAccepted(session, async () => {
        const input = await askForSheet(session, nameOf(readBack, x), () => {
          const { layout } = readBack.progress();
          return typeSheet(session, layout, layout.share_lines === 0 ? null : x);
        });
        return input === null ? null : readOne(session, readBack, input);
      });
      if (reading === null) break;
      if (reading.result === 'match') readings.push(reading);
    }
  }
  return readings;
}

/** Returns null if the user skips this sheet. */
export async function askForSheet(
  session: Session,
  name: string,
  type: () => Promise<Uint8Array | null>,
  scheme: ShareScheme = 'ssss',
): Promise<ShareInput | null> {
  for (;;) {
    const answer = await askLine(session, `${name}. Photo or file (Enter to type the sheet, "s" to skip): `);
    if (answer.toLowerCase() === 's') return null;
    if (answer !== '') {
      const path = session.typedPath(answer);
      // The input may be a line from the sheet, so do not echo it in the error.
      if (!existsSync(path))
        throw new EngineError('not-found', 'File not found.', { hint: 'To type the sheet, press Enter first.' });
      const [input, ...more] = readShareInputs(session, [path], scheme);
      if (input !== undefined && more.length === 0) return input;
      throw new EngineError('usage', 'The folder contains more than one share sheet.', {
        hint: 'Specify the image of this sheet, or a folder that contains only its pages.',
      });
    }
    const bytes = await type();
    if (bytes !== null) return { label: TYPED_SHEET, bytes };
  }
}

async function prove({ terminal, command }: Session, readBack: SheetReadBack): Promise<VerificationRecord> {
  terminal.progress('Reconstructing the key from the printed shares only, and testing it…');
  const record = await readBack.prove();
  printVerificationResult(terminal, record);
  for (const deviation of record.deviations)
    terminal.line(`  ${terminal.paint('amber', '!')} ${toSentence(deviation)}`);
  terminal.line(
    `Recorded as ${record.id}. To export the report for an auditor, run: ${command(['keys', 'record', record.id, '-o', 'record.html'])}`,
  );
  return record;
}

export function printNextStep({ terminal, command }: Session, readBack: SheetReadBack): void {
  const { unread, is_proven: isVerified } = readBack.progress();
  if (unread.length === 0 && isVerified) {
    terminal.line(
      `${terminal.paint('green', 'Share setup complete.')} Hand out the share sheets and delete all files and photos of them.`,
    );
    return;
  }
  const { threshold } = readBack.generation.enrolled;
  terminal.line(terminal.paint('amber', 'Share setup is not finished.'));
  for (const x of unread) terminal.line(`  ${nameOf(readBack, x)}: not read back yet.`);
  if (!isVerified)
    terminal.line(
      `  The key is not verified until ${threshold === 1 ? 'the sheet has' : `${threshold} sheets, read in one session, have`} decrypted a backup.`,
    );
  terminal.line(`To resume, run: ${command(['keys', 'read-back', '--key', readBack.key])}`);
  terminal.line('  The command prompts for each sheet. To pass photos or scans instead, add --sheets FILE…');
}
