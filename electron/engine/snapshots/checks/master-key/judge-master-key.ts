/** Tries the master key on real values. Only their number is reported, and nothing that is decrypted is kept. */
import { selectsOwnValues } from './find-values.ts';
import { judgeDeclaredKey } from './declared-key.ts';
import type { KeyTestResult, KnownAnswer } from '../../../../contract/known-answer.ts';
import type { MasterKey } from '../../../../contract/system.ts';
import { pluralize, toSentence } from '../../../../contract/wording.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { testKnownAnswer, toSample } from '../../../keys/verify/known-answer.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { testKeyByCommand } from '../../../checks/readiness/test-key-by-command.ts';
import type { CheckNotes } from '../check-notes.ts';
import { failed, type Statement, notChecked, notNeeded, passed, warned } from '../statement.ts';
import { APPLICATIONS } from '../../../applications/catalogue.ts';
import type { ColumnValues, EncryptedValues } from './find-values.ts';
import type { MasterKeyValue } from './scheme.ts';
import { type DoubtfulSecret, isLogin } from './secret-age.ts';
import { isCiphertext } from './schemes.ts';
import { findDecryptingSecret, findUndecryptable, isLabelledEncrypted } from './try-secrets.ts';

interface Trial {
  system: string;
  secrets: MasterKeyValue['secrets'];
  /** One entry for each database. */
  encrypted: readonly EncryptedValues[];
  /** What the data is called in messages. */
  subject: string;
  /** Where the application's file says that its key is, if that is among the data. */
  keyInData: string | undefined;
  /** The secrets that production may not have had at the time of the backup. Null if there is no such time. */
  doubtful: readonly DoubtfulSecret[] | null;
  /** Without a baseline, Ready needs a health check that reads stored data. */
  isMeasured: boolean;
  keyPlace?: 'was provided';
  /** Each returns possible keys besides the secrets. The cheapest comes first. */
  keySearches: readonly (() => Promise<string[]>)[];
}

interface Host {
  masterKey: MasterKey | undefined;
  notes: CheckNotes;
  context: ProbeContext;
  hasAllData?: boolean;
}

interface KeyFacts {
  /** Why the system has no master key. */
  reason: string | undefined;
  /** Set if the master key has passed its test. */
  tested: Statement | null;
  /** The ids of the columns that a key has decrypted before. */
  proven: readonly string[];
}

interface Tally {
  columns: string[];
  samples: number;
  opened: number;
}

const howToSkip = ({ system }: Trial): string =>
  `If nothing is encrypted, run: blackstart system set ${system} --not-needed master-key=REASON`;
const howToCheck = (trial: Trial): string =>
  `To test it, add a query and an answer to master_key in the system file. ${howToSkip(trial)}`;

const NOT_TESTED = 'No decryption was tested';

const namesOf = (columns: readonly ColumnValues[]): string =>
  listSome([...new Set(columns.map(({ column }) => column))]);
const idOf = ({ column, scheme }: ColumnValues): string => `${column} (${scheme?.name ?? ''})`;

export function judgeMasterKey(trial: Trial, host: Host): Promise<Statement> {
  const name = host.masterKey !== undefined && 'secret' in host.masterKey ? host.masterKey.secret : undefined;
  const { secrets, declaredSecrets = {} } = host.context;
  const isDeclared = name !== undefined && (secrets.get(name) != null || Object.hasOwn(declaredSecrets, name));
  if (!isDeclared || Object.hasOwn(trial.secrets, name)) return judgeWithSecrets(trial, host);
  return judgeDeclaredKey(name, host, (value) =>
    judgeWithSecrets({ ...trial, secrets: { ...trial.secrets, [name]: value }, keyPlace: 'was provided' }, host),
  );
}

async function judgeWithSecrets(trial: Trial, host: Host): Promise<Statement> {
  const columns = trial.encrypted.flatMap((database) => database.columns);
  const found = host.masterKey === undefined ? findDecryptingSecret(trial.secrets, columns) : undefined;
  const masterKey = found === undefined ? host.masterKey : { secret: found };
  const named = masterKey !== undefined && 'secret' in masterKey ? masterKey : undefined;
  const tested = named === undefined ? null : await testKey(named, trial, host);
  if (tested !== null && (tested.outcome !== 'pass' || named?.answer !== undefined)) return tested;

  const reason = masterKey !== undefined && 'none' in masterKey ? masterKey.none : undefined;
  // A column's name is weak evidence, which a successful test or a person's statement outweighs.
  const trustsLabels = tested === null && reason === undefined;
  const proven = host.notes.read('encrypted-columns') ?? [];
  const encrypted = columns.filter(
    (column) => isCiphertext(column) || proven.includes(idOf(column)) || (trustsLabels && isLabelledEncrypted(column)),
  );
  const locked = trial.keyInData === undefined ? await findLocked(encrypted, trial) : [];
  const finding = judgeLocked(locked, { reason, tested, proven }, trial, host) ?? tested;
  if (finding !== null) return finding;
  if (trial.keyInData === undefined && encrypted.length > 0)
    return passed(`A key in the snapshot or the restored files decrypts ${namesOf(encrypted)}.`);
  const stated = named === undefined ? (reason ?? trial.keyInData) : undefined;
  if (stated === undefined) return judgeUntested(named?.secret, trial);
  return passed(`The snapshot key opens the secrets. No master key: ${stated.replace(/\.$/u, '')}. ${NOT_TESTED}.`);
}

/** Judges the columns that no secret decrypts. Returns null if there is none, which a new reason still has to record. */
function judgeLocked(locked: readonly ColumnValues[], facts: KeyFacts, trial: Trial, host: Host): Statement | null {
  const { reason, tested, proven } = facts;
  const described = listDescribedColumns(trial.encrypted);
  // A client or another service may hold the key of these.
  const foreign = locked.filter((column) => !described.includes(column) && !proven.includes(idOf(column)));
  const excused = findExcused(foreign, facts, trial, host);
  if (locked.length === 0) return null;
  const open = locked.filter((column) => !excused.includes(column));
  const hasKey = tested !== null || (host.masterKey !== undefined && reason === undefined);
  if (open.length > 0) return reportLocked(open, !hasKey && foreign.length === locked.length, trial);
  const note = `Values in ${namesOf(locked)} look encrypted, and no stored secret decrypts them.`;
  if (tested !== null) return { ...tested, text: `${tested.text} ${note}` };
  return notNeeded(`No master key: ${toSentence(reason ?? '')} ${note}`);
}

function findExcused(
  foreign: readonly ColumnValues[],
  { reason, tested }: KeyFacts,
  { isMeasured }: Trial,
  { masterKey, notes, hasAllData = false }: Host,
): readonly ColumnValues[] {
  if (isMeasured) return reason === undefined ? [] : listExcusedColumns(notes, reason, foreign, hasAllData);
  return reason !== undefined || (tested !== null && masterKey !== undefined) ? foreign : [];
}

function reportLocked(columns: readonly ColumnValues[], takesReason: boolean, { system, subject }: Trial): Statement {
  const what = takesReason ? 'master-key' : 'keys';
  return notChecked(
    'no-proof',
    `No stored secret decrypts ${namesOf(columns)} in ${subject}. Add the key's file to snapshot.include in the system file, or describe the cipher under master_key. If the system never decrypts these values, give a new reason: blackstart system set ${system} --not-needed ${what}=REASON`,
  );
}

async function findLocked(
  encrypted: readonly ColumnValues[],
  { secrets, keySearches }: Trial,
): Promise<ColumnValues[]> {
  let locked = encrypted.length === 0 ? [] : findUndecryptable(secrets, encrypted);
  for (const search of keySearches) {
    if (locked.length === 0) break;
    for (const key of await search()) locked = findUndecryptable({ key }, locked);
  }
  return locked;
}

/** Data may be encrypted in a way that no search finds. Then only the secrets of the backup's time can open it. */
function judgeUntested(name: string | undefined, trial: Trial): Statement {
  const { encrypted, subject, doubtful, keyPlace = 'is in the snapshot' } = trial;
  const untested = name === undefined ? NOT_TESTED : `The master key ${name} was not tested`;
  const error = encrypted.find((database) => database.error !== undefined)?.error;
  if (error !== undefined) return notChecked('no-proof', `${untested}, because ${error}.`);
  if (encrypted.some(({ described }) => described === 'filled'))
    return notChecked(
      'no-proof',
      `${untested}: the encrypted columns in ${subject} have an unknown format. ${howToCheck(trial)}`,
    );
  // Only the columns that an application file names can show that the key is not in use.
  if (name !== undefined && encrypted.some(({ described }) => described === 'empty'))
    return passed(`The master key ${name} ${keyPlace}. Nothing in ${subject} is encrypted with it yet.`);
  // The cipher may be a template's assumption, so finding none of its values does not show that nothing is encrypted.
  if (name !== undefined && encrypted.some(({ expectsValues }) => expectsValues))
    return notChecked(
      'no-proof',
      `Nothing was decrypted with the master key ${name}, because no value in ${subject} has the expected format. In the system file, select encrypted values with master_key.query, and describe their cipher in master_key.answer. ${howToSkip(trial)}`,
    );
  const undated = (doubtful ?? []).filter((secret) => (name === undefined ? !isLogin(secret) : secret.name === name));
  const hasOpaqueValues = encrypted.some(({ columns }) => columns.length > 0);
  const changed = undated.filter(({ hasSignOfChange }) => hasSignOfChange || hasOpaqueValues);
  if (changed.length > 0)
    return notChecked(
      'no-proof',
      `${untested}, and ${listSome(changed.map((secret) => secret.name))} may have changed since ${subject}. Create a new backup, and run the checks again. ${howToSkip(trial)}`,
    );
  const why = `${NOT_TESTED}, because no encrypted value was found.`;
  if (name !== undefined) return passed(`The master key ${name} ${keyPlace}. ${why}`);
  if (doubtful === null || doubtful.length > 0) return passed(`The snapshot key opens the secrets. ${why}`);
  return passed(`The snapshot has the secrets from the time of ${subject}. ${why}`);
}

/** Returns null if no value can tell whether the key is right. */
async function testKey(
  masterKey: Extract<MasterKey, { secret: string }>,
  trial: Trial,
  { notes, context }: Host,
): Promise<Statement | null> {
  const { secret: name, answer } = masterKey;
  const hasValues = selectsOwnValues(masterKey);
  const value = Object.hasOwn(trial.secrets, name) ? trial.secrets[name] : undefined;
  if (value === undefined)
    return failed(`The master key ${name} is not in the snapshot. Select another in the system’s settings.`);
  const columns = trial.encrypted.flatMap((one) => one.columns);
  if (answer === undefined) {
    const tally = tryBuiltIn({ name, value, secrets: trial.secrets }, columns, notes);
    return tally.samples === 0 ? null : judgeTally(tally, name, trial);
  }
  if (columns.length === 0 && (answer.kind !== 'command' || hasValues)) return null;
  if (answer.kind !== 'command' && !hasValues)
    return notChecked(
      'refused',
      `The master key ${name} was not tested: master_key.answer needs a query or a prefix. Add one in the system file.`,
    );
  const values = hasValues ? columns.flatMap((one) => one.values) : [];
  const proof = await tryAnswer(answer, Buffer.from(value), values, context);
  if (proof.verdict === 'cannot-tell' && proof.opened === 0)
    return notChecked('no-proof', `The master key ${name} could not be tested: ${proof.detail}.`);
  if (answer.kind !== 'command') return judgeTally({ ...proof, columns: [] }, name, trial);
  return proof.verdict === 'opens'
    ? passed(`The command in master_key accepts ${name} and rejects a random key.`)
    : wrongKey(name, trial, 'the command in master_key rejects it');
}

async function tryAnswer(
  answer: KnownAnswer,
  secret: Buffer,
  values: readonly string[],
  context: ProbeContext,
): Promise<KeyTestResult> {
  if (answer.kind !== 'command') {
    const samples = values.map((value) => toSample(Buffer.from(value)));
    return testKnownAnswer(
      { answer, secret, samples, now: context.clock.now() },
      { nodePath: context.nodePath, signal: context.signal },
    );
  }
  const proof = await testKeyByCommand(answer, secret, context, values.map((value) => `${value}\n`).join(''));
  // The command's own message may quote the key, or what it has decrypted.
  return { ...proof, detail: 'the command in master_key failed to run, or accepts any key' };
}

/** A column only counts if its cipher is certain, or a master key has decrypted it now or before. */
function tryBuiltIn(key: MasterKeyValue, columns: readonly ColumnValues[], notes: CheckNotes): Tally {
  const proven = new Set(notes.read('encrypted-columns'));
  const before = proven.size;
  const tally: Tally = { columns: [], samples: 0, opened: 0 };
  for (const [scheme, some] of Map.groupBy(columns, (one) => one.scheme)) {
    if (scheme === null) continue;
    const opens = scheme.prepare(key);
    for (const { column, values } of some) {
      const results = values.map(opens).filter((result) => result !== null);
      const opened = results.filter(Boolean).length;
      const id = idOf({ column, scheme, values });
      if (opened > 0) proven.add(id);
      if (results.length === 0 || !(proven.has(id) || scheme.isCertain(key))) continue;
      tally.columns.push(column);
      tally.samples += results.length;
      tally.opened += opened;
    }
  }
  if (proven.size > before) notes.write('encrypted-columns', [...proven]);
  return tally;
}

function judgeTally({ columns, samples, opened }: Tally, name: string, trial: Trial): Statement {
  if (samples === 0)
    return notChecked(
      'no-proof',
      `The master key ${name} was not tested: the application's encryption is not known. ${howToCheck(trial)}`,
    );
  const count = `${opened} of ${pluralize(samples, 'sample', 'samples')}${columns.length === 0 ? '' : ` from ${listSome([...new Set(columns)])}`}`;
  const evidence = { master_key: { secret: name, samples, opened } };
  if (opened === 0) return { ...wrongKey(name, trial, count), evidence };
  if (opened === samples) return passed(`The master key ${name} decrypts ${count}.`, evidence);
  return warned(
    `The master key ${name} decrypts only ${count}. If it was rotated, encrypt the old values again, and refresh the snapshot.`,
    evidence,
  );
}

const wrongKey = (name: string, { subject }: Trial, detail: string): Statement =>
  failed(
    `The stored master key cannot decrypt ${subject} (${name}: ${detail}). If it was rotated, refresh the snapshot.`,
  );

// Decides which encrypted columns need no key, because a person has said that the system has no master key.

/** Returns the columns that an application is known to encrypt with a key of its own. No reason covers them. */
function listDescribedColumns(databases: readonly EncryptedValues[]): ColumnValues[] {
  const names = APPLICATIONS.flatMap(({ master_key: key }) => Object.keys(key?.encrypted?.columns ?? {}));
  return databases
    .filter(({ described }) => described === 'filled')
    .flatMap(({ columns }) => columns.filter(({ column }) => names.includes(column)));
}

/**
 * A reason covers what its first check finds. It says nothing about a column that is encrypted later.
 * @param hasAllData False if a database of the system was not examined, so that `found` may be incomplete.
 */
function listExcusedColumns(
  notes: CheckNotes,
  reason: string,
  found: readonly ColumnValues[],
  hasAllData: boolean,
): ColumnValues[] {
  const excused = notes.read('excused-columns');
  if (excused?.reason === reason) return found.filter(({ column }) => excused.columns.includes(column));
  if (hasAllData) notes.write('excused-columns', { reason, columns: found.map(({ column }) => column) });
  return [...found];
}
