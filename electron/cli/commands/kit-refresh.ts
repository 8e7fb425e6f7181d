/** Commands that sign a kit on one laptop, and verify and import it on another. */
import { describeError, EngineError } from '../../contract/errors.ts';
import type { InstalledKit, KitChanges, MissingItem, KitImportProgress } from '../../contract/kit.ts';
import { pluralize, formatBytes, formatDuration } from '../../contract/wording.ts';
import { keyFingerprint } from '../../engine/audit-log/journal/hash-to-words.ts';
import { summariseKit, type SignedKit } from '../../engine/runbooks/kit/kit-manifest.ts';
import { isOnLaptop } from '../../engine/base/files/mount-table.ts';
import { readDeviceVkey } from '../../engine/data-folder/open/trusted-keys.ts';
import { matchPackedKit, recordVerification, verifyKit } from '../../engine/runbooks/kit/verify-kit.ts';
import { signKit } from '../../engine/runbooks/kit/sign-kit.ts';
import { describeWaitingUpdate } from '../../engine/data-folder/installation/program-rows.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { Session } from '../session.ts';
import type { Terminal } from '../terminal.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { readVerifierKey, readSigner, readVerifiers, printRefusal } from '../signing-keys.ts';
import { wholeNumber, BY_OPTION, requireFolder, TRUST_OPTION } from '../option-values.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { isSignedByPack, nextKitNumber } from '../../engine/runbooks/kit/kits.ts';
import { readImportedKit } from '../../engine/data-folder/open/kit-status.ts';
import { decryptWithStoredKey } from '../../engine/features/kit/decrypt-kit.ts';
import { awaitsDecryption } from '../../engine/runbooks/kit/encrypted-files.ts';
import { locateKitBackups } from '../../engine/features/test-and-restore/locate-backups.ts';

interface SignOptions {
  key?: string;
  number?: number;
  acceptChanges?: boolean;
}

export function kitSignCommand(): CliCommand {
  return new CliCommand('sign')
    .description('sign a folder as a kit (writes FOLDER/MANIFEST)')
    .argument(
      '<folder>',
      'kit folder containing runbooks/, toolbox/, backups/, images/, contacts/SYSTEM/ and any other files',
    )
    .option('--key <file>', 'signing key file (default: the device key)')
    .option('--number <n>', 'kit number (default: the next number)', wholeNumber(1, 999_999_999))
    .option('--accept-changes', 'sign files that you have changed or removed since another key signed the kit')
    .example('blackstart kit sign /media/usb/kit --key kit.key')
    .handle(async (session, folder: string, { key, number, acceptChanges }: SignOptions) => {
      const path = requireFolder(session.path(folder));
      const signer = await readSigner(session, key);
      const review = {
        acceptsChanges: acceptChanges,
        onChanges: (changes: KitChanges) => printChanges(session.terminal, changes),
      };
      // Signing with a key file does not need a data folder, so it is not recorded in the audit log.
      const kit = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
        key === undefined
          ? session.writer().kits.sign(path, accountName(), { ...review, number, signal })
          : signKit(path, {
              ...review,
              signer,
              device: readDeviceVkey(session.dataDir) ?? undefined,
              number: number ?? nextKitNumber(session.reader().journal, path),
              mayKeepNumber: isSignedByPack(session.reader().journal, path),
              now: Date.now(),
              signal,
            }),
      );
      const { name, vkey } = signer;
      session.terminal.document({ kit: summariseKit(kit), signer: vkey });
      session.terminal.line(`Signed kit ${kit.number} (${formatKitSize(kit)}) as ${name}.`);
      session.terminal.line(
        `A laptop that does not trust this key yet will ask you to compare the device key fingerprint: ${keyFingerprint(vkey)}`,
      );
    });
}

function printChanges(terminal: Terminal, { added, changed, removed }: KitChanges): void {
  for (const [what, paths] of Object.entries({ Added: added, Changed: changed, Removed: removed }))
    if (paths.length > 0) terminal.line(`${what} since the previous signature:`, ...paths.map((path) => `  ${path}`));
}

function formatKitSize(kit: SignedKit): string {
  const { files, bytes } = summariseKit(kit);
  return `${pluralize(files, 'file', 'files')}, ${formatBytes(bytes)}`;
}

export function kitVerifyCommand(): CliCommand {
  return new CliCommand('verify')
    .description('verify that a kit has not changed since it was signed')
    .argument('<folder>', 'kit folder')
    .repeatableOption(...TRUST_OPTION)
    .example('blackstart kit verify /media/usb/kit --trust kit.vkey')
    .handle(async (session, folder: string, { trust }: { trust: string[] }) => {
      const path = requireFolder(session.path(folder));
      const verifiers = readVerifiers(session, trust);
      const watch = { clock: session.folderOptions.clock, onProgress: createProgressPrinter(session.terminal) };
      try {
        const kit = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
          verifyKit(path, verifiers, { ...watch, signal }),
        );
        const sheet = summariseKit(kit);
        session.terminal.document({ ok: true, kit: sheet });
        session.terminal.line(
          `Kit ${sheet.number} is valid: created ${sheet.made_at.slice(0, 10)}, ${formatKitSize(kit)}, signed by ${sheet.signers.join(', ')}.`,
        );
        recordDrive(session, path, kit);
        return EXIT.good;
      } catch (thrown) {
        return printRefusal(session.terminal, 'The kit is NOT valid', thrown);
      }
    });
}

/** The verdict does not depend on the data folder, which may be missing, locked or read-only. */
function recordDrive(session: Session, folder: string, kit: SignedKit): void {
  const device = readDeviceVkey(session.dataDir);
  if (device === null || isOnLaptop(folder)) return;
  try {
    const result = matchPackedKit(session.reader().journal, device, folder, kit);
    if (result === null) return;
    session.shareFolder();
    recordVerification(session.writer().journal, result);
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    if (!session.terminal.json)
      session.terminal.progress(`The verification was not recorded. ${describeError(thrown)}`);
  }
}

interface ImportOptions {
  trust: string[];
  by?: string;
  allowOlder?: string;
}

export function kitImportCommand(): CliCommand {
  return new CliCommand('import')
    .description('import a signed kit, replacing the current kit; exits with 1 if corrupt files were left out')
    .argument('<folder>', 'kit folder, for example on a USB drive')
    .repeatableOption(...TRUST_OPTION)
    .option(...BY_OPTION)
    .option(
      '--allow-older <reason>',
      'allow an older or damaged kit to replace the current one; requires --by; the reason is recorded',
    )
    .example('blackstart kit import /media/usb/kit --by "Kim Lee"')
    .handle(async (session, folder: string, options: ImportOptions) => {
      requireNameForOlder(options);
      const kit = await importKitFolder(session, requireFolder(session.path(folder)), options);
      session.terminal.document({ kit, lacks: kit.lacks, gone: kit.gone });
      printImported(session, kit);
      printLockedKit(session);
      const waiting = describeWaitingUpdate(session.writer().journal, session.dataDir);
      if (waiting !== null) session.terminal.line(waiting);
      return kit.problem === null ? EXIT.good : EXIT.bad;
    });
}

export function requireNameForOlder({ by, allowOlder }: Omit<ImportOptions, 'trust'>): void {
  if (allowOlder !== undefined && (allowOlder.trim() === '' || by === undefined))
    throw new EngineError('usage', '--allow-older requires a reason and --by NAME.', {
      hint: 'Provide both. They are recorded in the audit log.',
    });
}

async function importKitFolder(
  session: Session,
  folder: string,
  { trust, by, allowOlder }: ImportOptions,
): Promise<InstalledKit> {
  const { kits } = session.writer();
  const kit = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
    kits.import({
      folder,
      by: by ?? accountName(),
      older: allowOlder,
      signal,
      trust: trust.map((text) => readVerifierKey(session, text)),
      onProgress: createProgressPrinter(session.terminal),
    }),
  );
  await decryptWithStoredKey(session.writer());
  locateKitBackups(session.writer(), kit.from);
  return kit;
}

export function printLockedKit({ terminal, command, writer }: Session): void {
  if (readImportedKit(writer(), Date.now())?.is_locked === true)
    terminal.line(
      `Its snapshots and secrets are encrypted. To open the kit with key shares, run: ${command(['kit', 'open'])}`,
    );
  else if (awaitsDecryption(writer().dataDir))
    terminal.line(
      `Its images and backups are still encrypted. Unlock the credential store, and run: ${command(['kit', 'open'])}`,
    );
}

export function printImported({ terminal, command }: Session, kit: InstalledKit): void {
  const { sheet, older_because } = kit;
  terminal.line(
    `${kit.problem === null ? terminal.paint('green', 'Imported') : terminal.paint('red', 'Imported incomplete')} kit ${sheet.number}: created ${sheet.made_at.slice(0, 10)}, ${pluralize(sheet.files, 'file', 'files')}, ${formatBytes(sheet.bytes)}, signed by ${sheet.signers.join(', ')}.`,
  );
  if (older_because !== null)
    terminal.line(terminal.paint('amber', `This kit is older than the previous one. Reason: ${older_because}`));
  const own = kit.lacks.filter(({ other_system }) => other_system !== true);
  printMissingItems(terminal, kit, own);
  const others = kit.lacks.length - own.length;
  if (others > 0)
    terminal.line(
      `Other systems need ${others} of the missing items. To list them, run: ${command(['kit', 'status'])}`,
    );
}

/** Prints the items missing from the installed kit, and the files removed since the previous kit. */
export function printMissingItems(
  terminal: Terminal,
  { sheet, problem, lacks, gone }: InstalledKit,
  shown = lacks,
): void {
  if (problem !== null) terminal.line(terminal.paint('red', problem));
  else if (lacks.length === 0) terminal.line(`Kit ${sheet.number} contains everything that the checks require.`);
  if (lacks.length > 0)
    terminal.line(
      `Kit ${sheet.number} is imported, but ${pluralize(lacks.length, 'item required by checks is', 'items required by checks are')} missing:`,
    );
  for (const item of shown)
    terminal.line(
      `  ${terminal.paint(item.severity === 'blocker' ? 'red' : 'amber', item.severity === 'blocker' ? '✕' : '!')} ${item.kind} ${item.what}, required by ${neededBy(item)}`,
    );
  if (gone.length > 0) terminal.line(`Removed since the previous kit: ${pluralize(gone.length, 'file', 'files')}`);
  for (const { kind, path } of gone) terminal.line(`  - ${kind} ${path}`);
}

function neededBy({ needed_by }: MissingItem): string {
  return [...new Set(needed_by.map(({ runbook }) => runbook))].join(', ');
}

/** Prints a progress line every 10%. */
export function createProgressPrinter({ progress }: Terminal): (progress: KitImportProgress) => void {
  let shownAt = 0;
  return ({ doing, done, total, eta_s }) => {
    if (total === 0) return progress(doing);
    const tenth = Math.floor((done / Math.max(1, total)) * 10);
    if (tenth === shownAt) return;
    shownAt = tenth;
    progress(
      `${doing}: ${formatBytes(done)} of ${formatBytes(total)}${eta_s === null || done === total ? '' : `, about ${formatDuration(eta_s)} remaining`}`,
    );
  };
}
