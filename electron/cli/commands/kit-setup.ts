/** Guided setup from a kit: trusts its signer, imports it, installs Blackstart, and opens it with key shares. */
import { homedir } from 'node:os';
import { dirname, delimiter } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import type { InstalledKit } from '../../contract/kit.ts';
import { addTrustedKey } from '../../engine/data-folder/open/trusted-keys.ts';
import { parseVerifier } from '../../engine/base/signed-note/note.ts';
import { compareVersions, type Program } from '../../engine/base/platform/chosen-program.ts';
import { VERSION } from '../../engine/base/platform/version.ts';
import { updateProgram } from '../../engine/data-folder/installation/change-program.ts';
import { findImportedProgram } from '../../engine/data-folder/installation/find-kit-program.ts';
import { addCommand } from '../../engine/data-folder/installation/first-install.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { BY_OPTION, requireFolder, TRUST_OPTION } from '../option-values.ts';
import { quoteForShell } from '../own-command.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { readVerifierKey } from '../signing-keys.ts';
import { changeProgram, describeUpdate } from './kit-program.ts';
import { createProgressPrinter, printImported, printLockedKit } from './kit-refresh.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';
import { bytesOf } from '../../engine/features/kit/open-kit.ts';
import { type KitSetup, setUpKit } from '../../engine/features/kit/set-up-kit.ts';
import { openImportedKit, type OpenOptions, readShares, SHARES_OPTION } from './kit-open.ts';
import { type KitLabel, SIGNER_MISMATCH } from '../../contract/kit-import.ts';
import { checkNamedSigner, matchSigner, readKitLabel, wrongSigner } from '../../engine/features/kit/kit-signer.ts';
import { findKitFolder } from '../../engine/runbooks/kit/find-kit-folder.ts';

export interface SetupOptions extends OpenOptions {
  trust: string[];
  install?: boolean;
}

export function kitSetupCommand(): CliCommand {
  return new CliCommand('setup')
    .description(
      'set up this laptop from a USB drive: import the kit, add its people, update Blackstart, and open the kit with key shares',
    )
    .argument('<folder>', 'kit folder')
    .repeatableOption(...TRUST_OPTION)
    .option(...BY_OPTION)
    .option(...SHARES_OPTION)
    .option('--install', 'also install Blackstart from the kit; set automatically by the kit’s install script')
    .example('blackstart kit setup /media/usb/kit')
    .handle(async (session, named: string, options: SetupOptions) => {
      const folder = findKitFolder(requireFolder(session.path(named)));
      const brought = await readNamedShares(session, folder, options.shares);
      try {
        const { problem } = await setUp(session, folder, { ...options, brought });
        return problem === null ? EXIT.good : EXIT.bad;
      } finally {
        for (const bytes of bytesOf(brought)) bytes.fill(0);
      }
    });
}

/** The caller must zero them. */
export async function readNamedShares(session: Session, folder: string, named: readonly string[] | undefined) {
  return named === undefined ? null : readShares(session, named, readKitLabel(session.writer(), folder).opened_by);
}

/** Has the signer confirmed, and imports the kit with its people and database servers. */
export async function importFromDrive(session: Session, folder: string, options: SetupOptions): Promise<KitSetup> {
  const by = options.by ?? accountName();
  const trust = options.trust.map((text) => readVerifierKey(session, text));
  const sheets = bytesOf(options.brought ?? null);
  const { signer } = readKitLabel(session.writer(), folder, trust);
  checkNamedSigner(session.dataDir, folder, trust, sheets);
  if (signer !== null) {
    await confirmSigner(session, signer, sheets);
    addTrustedKey(session.dataDir, parseVerifier(signer.vkey));
  }
  const setup = await interruptible(['SIGINT', 'SIGTERM'], (signal) =>
    setUpKit(session.writer(), { folder, by, trust, signal, onProgress: createProgressPrinter(session.terminal) }),
  );
  printImported(session, setup.kit);
  printSetup(session, setup);
  return setup;
}

async function setUp(session: Session, folder: string, options: SetupOptions): Promise<InstalledKit> {
  const { terminal } = session;
  const by = options.by ?? accountName();
  const { kit, people, servers } = await importFromDrive(session, folder, options);
  const { program, launcher } =
    options.install === true
      ? await install(session, by)
      : { program: await updateIfNewer(session, by), launcher: undefined };
  // The install script deletes the copy that is running, so advice must name the installed one.
  const installed: Session = { ...session, command: (args) => session.command(args, launcher) };
  const opened = await openImportedKit(installed, options);
  printLockedKit(installed);
  terminal.document({ kit, people, servers: servers.map(({ version }) => version), program, opened });
  return kit;
}

/** @throws EngineError unless the sheets or the user confirm the signer */
async function confirmSigner(
  session: Session,
  signer: NonNullable<KitLabel['signer']>,
  sheets: readonly Uint8Array[],
): Promise<void> {
  const { number, made_at, fingerprint, vkey } = signer;
  const match = matchSigner([vkey], sheets);
  if (match === 'match') return;
  if (match === 'mismatch' && !session.terminal.interactive) throw wrongSigner();
  if (!session.terminal.interactive)
    throw new EngineError('waiting', 'The kit is signed with an unknown key.', {
      hint: 'Add photos of the share sheets with --shares, run this command in a terminal to verify the key, or specify it with --trust FILE.',
    });
  const questions = new Questions(session.io);
  questions.say(
    `Kit ${number}, created ${made_at.slice(0, 10)}, is signed with an unknown key. Its device key fingerprint is:`,
  );
  questions.print(`\n  ${fingerprint}\n`);
  questions.say(
    match === 'mismatch'
      ? `${SIGNER_MISMATCH} Continue only if the person who packed it confirms these words.`
      : 'Compare it with the twelve words on a share sheet, or get them from the signer, not from the USB drive.',
  );
  const answer = await questions
    .oneOf('Do the words match? If so, this key will be trusted from now on (yes/no): ', ['yes', 'no', ''])
    .catch((thrown: unknown) => {
      if (thrown instanceof QuestionCancelled) return 'no';
      throw thrown;
    });
  if (answer !== 'yes')
    throw new EngineError('refused', 'The key is not trusted. Nothing was imported.', {
      hint: 'Ask the signer for the device key fingerprint or for a new USB drive.',
    });
}

function printSetup({ terminal }: Session, { people, servers, overridden }: KitSetup): void {
  const say = (names: readonly string[] | undefined, what: string): void => {
    if (names !== undefined && names.length > 0) terminal.line(`${what}: ${names.join(', ')}.`);
  };
  say(people?.enrolled, 'Added with their existing passphrases');
  say(people?.revoked, 'Revoked, as on the laptop that created the kit');
  say(people?.different, 'Skipped (revoked on this laptop, or registered with a different key)');
  say(overridden, 'The kit overrides these runbooks of this laptop, whose files are unchanged');
  for (const { title, version } of servers) terminal.line(`Added ${title} ${version} for restores on this laptop.`);
}

async function updateIfNewer(session: Session, by: string): Promise<Program | null> {
  const offered = findImportedProgram(session.writer().journal, session.dataDir);
  if (offered === null || compareVersions(offered.version, VERSION) <= 0) return null;
  const program = await changeProgram(session, by, updateProgram);
  session.terminal.line(describeUpdate(program));
  return program;
}

async function install(session: Session, by: string): Promise<{ program: Program; launcher: string }> {
  const { io, terminal } = session;
  const program = await changeProgram(session, by, (change) => updateProgram({ ...change, running: null }));
  const command = addCommand(program, homedir());
  const typed = (io.env['PATH'] ?? '').split(delimiter).includes(dirname(command)) ? 'blackstart' : command;
  terminal.line(
    `Blackstart ${program.version} ran the demo successfully and is installed. To start it, run: ${quoteForShell(typed)}`,
  );
  if (typed === command) terminal.line(`To run it by name, add ${dirname(command)} to your PATH.`);
  return { program, launcher: command };
}
