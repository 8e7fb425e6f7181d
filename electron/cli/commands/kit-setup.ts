/**
 * Guided setup from a kit. Imports the signer's key, the kit and its runbooks, the people, PostgreSQL and Blackstart
 * itself.
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, delimiter, join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import { addTrustedKey } from '../../engine/console/data-folder/trusted-keys.ts';
import { keyFingerprint } from '../../engine/record/journal/hash-to-words.ts';
import { kitRoot } from '../../engine/base/files/kit-place.ts';
import { readTextFile } from '../../engine/base/files/read-text-file.ts';
import { openKitManifest, readKitManifestNote } from '../../engine/runbooks/kit/kit-manifest.ts';
import { parseVerifier } from '../../engine/base/signed-note/note.ts';
import { importPeople, PEOPLE_FILE, type PeopleImport } from '../../engine/record/people/people-file.ts';
import { attempt } from '../../engine/base/platform/attempt.ts';
import { compareVersions, type Program } from '../../engine/base/platform/chosen-program.ts';
import { VERSION } from '../../engine/base/platform/version.ts';
import { updateProgram } from '../../engine/console/installation/change-program.ts';
import { findImportedProgram } from '../../engine/console/installation/find-kit-program.ts';
import { addCommand } from '../../engine/console/installation/first-install.ts';
import { SIGNER_FILE } from '../../engine/console/installation/pack-kit.ts';
import { listAddedServers } from '../../engine/backup/servers/added-servers.ts';
import { listBuildsIn, SERVER_NAMES, SERVERS } from '../../engine/backup/servers/pinned-builds.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { BY_OPTION, requireFolder, TRUST_OPTION } from '../option-values.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { Questions } from '../run-in-terminal/questions.ts';
import type { Session } from '../session.ts';
import { readVerifierKey, readVerifiers } from '../signing-keys.ts';
import { changeProgram, describeUpdate } from './kit-program.ts';
import { importKitFolder, printImported } from './kit-refresh.ts';
import { accountName } from '../../engine/base/platform/account-name.ts';

interface Options {
  trust: string[];
  by?: string;
  install?: boolean;
}

export function kitSetupCommand(): CliCommand {
  return new CliCommand('setup')
    .description(
      'set up this laptop from a USB drive: import the kit, enroll its people, and update Blackstart if the kit has a newer version',
    )
    .argument('<folder>', 'kit folder')
    .repeatableOption(...TRUST_OPTION)
    .option(...BY_OPTION)
    .option('--install', 'also install Blackstart from the kit; set automatically by the kit’s install script')
    .example('blackstart kit setup /media/usb/kit')
    .handle(async (session, named: string, options: Options) => {
      const { terminal } = session;
      const folder = requireFolder(session.path(named));
      const by = options.by ?? accountName();
      if (options.trust.length === 0) await confirmSigner(session, folder);
      const kit = await importKitFolder(session, folder, { trust: options.trust, by });
      printImported(session, kit);
      const people = enrolPeople(session, kit.sheet.root);
      const servers = await addServers(session);
      const program = await (options.install === true ? install(session, by) : updateIfNewer(session, by));
      terminal.document({ kit, people, servers, program });
    });
}

/**
 * The signer's key comes from the same USB drive as the kit, so it is not trusted until the user has compared its
 * fingerprint.
 */
async function confirmSigner(session: Session, folder: string): Promise<void> {
  const note = readKitManifestNote(folder);
  const isTrusted = attempt(() => openKitManifest(note, readVerifiers(session, []))) !== null;
  // If the signer file is absent, the import reports which key is missing.
  if (isTrusted || !existsSync(join(folder, SIGNER_FILE))) return;
  const key = parseVerifier(readVerifierKey(session, join(folder, SIGNER_FILE)));
  const { number, made_at } = openKitManifest(note, [key]);
  if (!session.terminal.interactive)
    throw new EngineError('waiting', 'The kit is signed with an unknown key.', {
      hint: 'Run this command in a terminal to verify the key, or specify it with --trust FILE.',
    });
  const questions = new Questions(session.io);
  questions.say(
    `Kit ${number}, created ${made_at.slice(0, 10)}, is signed with an unknown key. Its fingerprint words are:`,
  );
  questions.print(`\n  ${keyFingerprint(key.vkey)}\n`);
  questions.say(
    'Compare them with the words shown when the kit was signed. Get those from the signer, not from the USB drive.',
  );
  const answer = await questions
    .line('Do the words match? If so, this key will be trusted from now on (yes/no): ')
    .catch((thrown: unknown) => {
      if (thrown instanceof QuestionCancelled) return 'no';
      throw thrown;
    });
  if (!/^y(?:es)?$/iu.test(answer.trim()))
    throw new EngineError('refused', 'The key is not trusted. Nothing was imported.', {
      hint: 'Ask the signer for the fingerprint words or for a new USB drive.',
    });
  addTrustedKey(session.dataDir, key);
}

function enrolPeople({ dataDir, writer, terminal }: Session, kit: string): PeopleImport | null {
  const file = join(kitRoot(dataDir), PEOPLE_FILE);
  if (!existsSync(file)) return null;
  const people = importPeople(writer().journal, readTextFile(file, { largest: SIZE_LIMITS.document }).text, kit);
  const say = (names: readonly string[], what: string): void => {
    if (names.length > 0) terminal.line(`${what}: ${names.join(', ')}.`);
  };
  say(people.enrolled, 'Enrolled with their existing passphrases');
  say(people.revoked, 'Revoked, as on the laptop that created the kit');
  say(people.different, 'Skipped (revoked on this laptop, or enrolled with a different key)');
  return people;
}

/** Installs the database servers from the kit that this laptop does not have yet, and returns their versions. */
async function addServers({ dataDir, io, terminal }: Session): Promise<string[]> {
  const present = SERVER_NAMES.flatMap((name) => listAddedServers(dataDir, name)).map(({ version }) => version);
  const builds = listBuildsIn(kitRoot(dataDir)).filter(({ version }) => !present.includes(version));
  for (const build of builds) {
    const { addServer } = await import('../../engine/backup/servers/add-server.ts');
    const request = { dataDir, from: join(kitRoot(dataDir), 'servers'), env: io.env, progress: () => undefined };
    await interruptible(['SIGINT', 'SIGTERM'], (signal) => addServer(build, { ...request, signal }));
    terminal.line(`Added ${SERVERS[build.name].title} ${build.version} for restores on this laptop.`);
  }
  return builds.map(({ version }) => version);
}

async function updateIfNewer(session: Session, by: string): Promise<Program | null> {
  const offered = findImportedProgram(session.writer().journal, session.dataDir);
  if (offered === null || compareVersions(offered.version, VERSION) <= 0) return null;
  const program = await changeProgram(session, by, updateProgram);
  session.terminal.line(describeUpdate(program));
  return program;
}

async function install(session: Session, by: string): Promise<Program> {
  const { io, terminal } = session;
  const program = await changeProgram(session, by, (change) => updateProgram({ ...change, running: null }));
  const command = addCommand(program, homedir());
  const typed = (io.env['PATH'] ?? '').split(delimiter).includes(dirname(command)) ? 'blackstart' : command;
  terminal.line(`Blackstart ${program.version} ran the demo successfully and is installed. To start it, run: ${typed}`);
  if (typed === command) terminal.line(`To run it by name, add ${dirname(command)} to your PATH.`);
  return program;
}
