/** Collects the inputs of `keys create` from flags or interactive prompts. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { EngineError } from '../contract/errors.ts';
import { type SplitDetails, StoreOptions } from '../contract/key-register.ts';
import { type NewKeyKind, SHEET_RETENTION_WARNINGS } from '../contract/share-sheets.ts';
import { ShareScheme } from '../contract/recovery-keys.ts';
import { joinWithAnd } from '../contract/wording.ts';
import { suggestPathInMemory } from '../engine/base/platform/path-in-memory.ts';
import type { BackupsLocation, KeyChoice } from '../engine/features/keys/choose-recovery-key.ts';
import { requireSplitPlan, type SplitPlan } from '../engine/features/keys/shares-draft.ts';
import type { ShareInput } from '../engine/keys/quorum/quorum.ts';
import {
  type RegisteredKey,
  type RegisteredShare,
  currentGeneration,
  currentVersion,
} from '../engine/keys/register/register-state.ts';
import type { KeyRegisterHost } from '../engine/keys/register/register.ts';
import { listPrinters } from '../engine/keys/sheet/print-sheets.ts';
import { askLine, untilAccepted } from './ask-line.ts';
import { askForSheet } from './commands/keys-read-back.ts';
import { readKeyInput, readOrTypeShares, readShareInput } from './keys-input.ts';
import { sourceOf } from './prove/open-backup.ts';
import { askSecret } from './secret-input.ts';
import type { Session } from './session.ts';
import { readSealedCopy, typeSheet } from './type-sheet.ts';
import { isRemoteLocation } from '../contract/repository-address.ts';

export interface CreateOptions {
  key?: string;
  title?: string;
  backups?: string;
  secretFile?: string;
  snapshotKey?: boolean;
  generate?: NewKeyKind;
  newKeyFile?: string;
  unusedKey?: boolean;
  reshare?: boolean;
  rotate?: boolean;
  shares?: string[];
  people?: string[];
  threshold?: number;
  organisation?: string;
  printer?: string | true;
  folder?: string;
  endpoint?: string;
  region?: string;
  credentials?: string;
  ca?: string;
  stanza?: string;
  by?: string;
}

export type SheetDestination = { printer: string | null } | { folder: string };

export function requireTerminal({ terminal }: Session, flags: string, hint: string): void {
  if (!terminal.interactive) throw new EngineError('usage', `${flags} is required without a terminal.`, { hint });
}

export async function askBackups(
  session: Session,
  { backups }: KeyRegisterHost,
  options: CreateOptions,
  isKnown: boolean,
): Promise<BackupsLocation | null> {
  const mayAsk = session.terminal.interactive && !isKnown;
  const known = mayAsk && options.backups === undefined ? backups.listSystemBackups().map(({ set }) => set) : [];
  if (known.length > 0) session.terminal.progress('To select a backup of a system, enter its number:');
  for (const [index, { title, samples }] of known.entries())
    session.terminal.progress(`  ${index + 1}  ${title}: ${samples ?? ''}`);
  const question = 'Backups encrypted with this key (folder, repository or URL; press Enter to skip): ';
  const typed = options.backups ?? (mayAsk ? await askLine(session, question) : '');
  if (typed === '') return null;
  const chosen = known.find((_, index) => String(index + 1) === typed);
  if (chosen?.samples != null) return { at: chosen.samples, ...StoreOptions.parse(chosen) };
  const named = options.backups !== undefined || isRemoteLocation(typed) ? typed : session.typedPath(typed);
  const { at, endpoint, region, credentials, ca, stanza } = sourceOf(session, named, options);
  return { at, endpoint, region, credentials, ca, stanza };
}

export async function askKeyId(session: Session, backups: BackupsLocation | null): Promise<string> {
  requireTerminal(session, '--key', 'Specify a short key ID, for example --key workshop.');
  const offered = /[a-z][a-z0-9-]{0,40}[a-z0-9]/u.exec(basename(backups?.at ?? '').toLowerCase())?.[0] ?? 'backups';
  return (await askLine(session, `Key ID [${offered}]: `)) || offered;
}

export async function askKeySource(
  session: Session,
  options: CreateOptions,
  before: RegisteredKey | null,
): Promise<KeyChoice['from']> {
  const { secretFile, generate, shares } = options;
  const enrolled = before === null ? null : currentGeneration(currentVersion(before)).enrolled;
  const scheme = ShareScheme.safeParse(enrolled?.scheme).data;
  if (generate !== undefined) return { generate };
  const readKey = async (named: string): Promise<KeyChoice['from']> => ({
    given:
      (await readSealedCopy(session, named, options.reshare === true ? enrolled?.sheets : undefined)) ??
      (await readKeyInput(session, named)),
  });
  if (secretFile !== undefined) return readKey(secretFile);
  if (shares !== undefined) return { shares: await readOrTypeShares(session, shares, scheme ?? 'ssss') };
  const isAgain = options.reshare === true;
  requireTerminal(
    session,
    isAgain ? '--shares or --secret-file' : '--secret-file or --generate',
    isAgain ? 'Provide a quorum of the old share sheets, or the key.' : 'Provide a key file, or generate a new key.',
  );
  const more = isAgain
    ? scheme === undefined
      ? ''
      : ', "o" to use the old share sheets'
    : ', "p" to generate a passphrase, "a" to generate an age identity';
  const answer = await askLine(session, `Key file (Enter to type the key${more}): `);
  if (!isAgain && (answer === 'p' || answer === 'a')) return { generate: answer === 'p' ? 'passphrase' : 'age' };
  if (isAgain && answer === 'o' && before !== null && scheme !== undefined)
    return { shares: await askOldShares(session, before, scheme) };
  if (answer === '') return { given: (await askTwice(session)) ?? new Uint8Array() };
  // The input may be the key itself, so do not echo it in the error.
  if (!existsSync(session.typedPath(answer)))
    throw new EngineError('not-found', 'File not found.', { hint: 'To type the key, press Enter first.' });
  return readKey(session.typedPath(answer));
}

async function askTwice({ io }: Session): Promise<Uint8Array | null> {
  const first = await askSecret(io, 'Key (input hidden): ');
  const second = first === null ? null : await askSecret(io, 'Confirm key: ');
  if (first === null || (second !== null && Buffer.from(first).equals(second))) return first;
  throw new EngineError('usage', 'The keys do not match.', { hint: 'Enter the same key twice.' });
}

async function askOldShares(session: Session, key: RegisteredKey, scheme: ShareScheme): Promise<ShareInput[]> {
  const { enrolled, shares } = currentGeneration(currentVersion(key));
  const inputs: ShareInput[] = [];
  const isDoubtful = ({ lostAt, knownTo }: RegisteredShare): boolean => (lostAt ?? knownTo) !== undefined;
  const likeliestFirst = [...shares.values()].sort((a, b) => Number(isDoubtful(a)) - Number(isDoubtful(b)));
  for (const { x, custody } of likeliestFirst) {
    if (inputs.length === enrolled.threshold) break;
    const type = async (): Promise<Uint8Array | null> =>
      enrolled.sheets === undefined
        ? (await readShareInput(session, '-', scheme)).bytes
        : typeSheet(session, inputs.length === 0 ? enrolled.sheets : { ...enrolled.sheets, key_lines: 0 }, x);
    const name = `Old share ${x}${custody === null ? '' : `, ${custody.custodian}`}`;
    const input = await untilAccepted(session, () => askForSheet(session, name, type, scheme));
    if (input !== null) inputs.push(input);
  }
  return inputs;
}

export const namesIn = (texts: readonly string[]): string[] =>
  texts
    .flatMap((text) => text.split(','))
    .map((name) => name.trim())
    .filter((name) => name !== '');

/** @param before The details of the key's current sheets, which are the defaults. */
export async function askPlan(
  session: Session,
  host: KeyRegisterHost,
  options: CreateOptions,
  before: SplitDetails | null,
): Promise<Omit<SplitPlan, 'by'>> {
  const once = async (): Promise<Omit<SplitPlan, 'by'>> => {
    const people = namesIn(options.people ?? (await askPeople(session, before)));
    const threshold = options.threshold ?? (people.length < 2 ? 1 : await askThreshold(session, people.length, before));
    requireSplitPlan(host, { people, threshold });
    const locations = people.map((name) => before?.locations[before.people.indexOf(name)] || null);
    return { people, threshold, locations, organisation: options.organisation ?? (before?.organisation || null) };
  };
  return session.terminal.interactive && options.people === undefined ? untilAccepted(session, once) : once();
}

async function askPeople(session: Session, before: SplitDetails | null): Promise<readonly string[]> {
  const kept = namesIn(before?.people ?? []);
  const isComplete = kept.length === before?.people.length;
  if (isComplete && !session.terminal.interactive) return kept;
  const remaining = kept.length === 0 ? '' : ` The remaining custodians are ${joinWithAnd(kept)}.`;
  const hint = `Specify one custodian per share sheet, or a single custodian for a sealed copy.${remaining}`;
  requireTerminal(session, '--people', hint);
  // Pressing Enter must not silently reduce the number of sheets.
  if (!isComplete && remaining !== '') session.terminal.progress(remaining.trim());
  const offered = isComplete ? ` [${kept.join(', ')}]` : '';
  const answer = await askLine(
    session,
    `Custodians (comma-separated; a single name creates a sealed copy)${offered}: `,
  );
  return answer === '' && isComplete ? kept : [answer];
}

async function askThreshold(session: Session, total: number, before: SplitDetails | null): Promise<number> {
  const kept = before !== null && before.threshold > 1 && before.threshold <= total ? before.threshold : null;
  if (kept !== null && !session.terminal.interactive) return kept;
  requireTerminal(
    session,
    '--threshold',
    'Specify how many shares are required to reconstruct the key, for example --threshold 3.',
  );
  const offered = kept ?? Math.floor(total / 2) + 1;
  for (;;) {
    const answer = await askLine(session, `Shares required to reconstruct the key, out of ${total} [${offered}]: `);
    if (/^\d*$/u.test(answer)) return answer === '' ? offered : Number(answer);
  }
}

export function sheetDestinationOf(session: Session, { printer, folder }: CreateOptions): SheetDestination | null {
  if (folder !== undefined) return { folder: session.path(folder) };
  if (printer !== undefined) return { printer: printer === true ? null : printer };
  requireTerminal(
    session,
    '--printer or --folder',
    'Specify a printer, or an output folder for printable share sheets.',
  );
  return null;
}

export async function askSheetDestination(
  session: Session,
  { env }: KeyRegisterHost,
  key: string,
): Promise<SheetDestination> {
  const printers = listPrinters(env);
  const offered = suggestPathInMemory(`${key}-sheets`);
  if (printers.length > 0)
    session.terminal.progress(`Printers: ${printers.join(', ')}. ${SHEET_RETENTION_WARNINGS.printer}`);
  session.terminal.progress(
    `If you choose a folder, Blackstart writes one printable HTML file per custodian. ${SHEET_RETENTION_WARNINGS.folder}`,
  );
  const answer = await askLine(session, `Output ${printers.length > 0 ? 'printer or ' : ''}folder [${offered}]: `);
  return printers.includes(answer) ? { printer: answer } : { folder: session.typedPath(answer || offered) };
}
