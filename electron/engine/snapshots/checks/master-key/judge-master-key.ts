/** Tries the master key on real values. Only their number is reported, and nothing that is decrypted is kept. */
import type { KeyProof, KnownAnswer } from '../../../../contract/known-answer.ts';
import type { MasterKey } from '../../../../contract/system.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { proveKnownAnswer, toSample } from '../../../keys/verify/known-answer.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { proveByCommand } from '../../../checks/readiness/prove-by-command.ts';
import type { CheckNotes } from '../check-notes.ts';
import { failed, type Finding, notChecked, passed, warned } from '../finding.ts';
import type { ColumnValues, EncryptedValues } from './find-values.ts';
import type { MasterKeyValue } from './scheme.ts';
import type { DoubtfulSecret } from './secret-age.ts';
import { findDecryptingSecret, findUndecryptable, isCiphertext, isLabelledEncrypted } from './try-secrets.ts';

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
  /** Each returns possible keys besides the secrets. The cheapest comes first. */
  keySearches: readonly (() => Promise<string[]>)[];
}

interface Host {
  masterKey: MasterKey | undefined;
  notes: CheckNotes;
  context: ProbeContext;
}

interface Tally {
  columns: string[];
  samples: number;
  opened: number;
}

const howToSkip = ({ system }: Trial): string =>
  `If nothing is encrypted, run: blackstart system add ${system} --not-needed master-key=REASON`;
const howToCheck = (trial: Trial): string =>
  `To test it, add a query and an answer to master_key in the system file. ${howToSkip(trial)}`;

const NOT_TESTED = 'No decryption was tested';

const namesOf = (columns: readonly ColumnValues[]): string =>
  listSome([...new Set(columns.map(({ column }) => column))]);
const idOf = ({ column, scheme }: ColumnValues): string => `${column} (${scheme?.name ?? ''})`;

export async function judgeMasterKey(trial: Trial, host: Host): Promise<Finding> {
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
  if (locked.length > 0)
    return notChecked(
      'no-proof',
      `No stored secret decrypts ${namesOf(locked)} in ${trial.subject}. Add the key's file to snapshot.include in the system file, or describe the cipher under master_key. If someone else holds the key, run: blackstart system not-needed ${trial.system} keys --reason TEXT`,
    );
  if (tested !== null) return tested;
  if (trial.keyInData === undefined && encrypted.length > 0)
    return passed(`A key in the snapshot or the restored files decrypts ${namesOf(encrypted)}.`);
  const stated = named === undefined ? (reason ?? trial.keyInData) : undefined;
  if (stated === undefined) return judgeUntested(named?.secret, trial);
  return passed(`The snapshot key opens the secrets. No master key: ${stated.replace(/\.$/u, '')}. ${NOT_TESTED}.`);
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
function judgeUntested(name: string | undefined, trial: Trial): Finding {
  const { encrypted, subject, doubtful } = trial;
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
    return passed(`The master key ${name} is in the snapshot. Nothing in ${subject} is encrypted with it yet.`);
  const changed = (doubtful ?? []).filter(
    (secret) => name === undefined || (secret.name === name && secret.hasSignOfChange),
  );
  if (changed.length > 0)
    return notChecked(
      'no-proof',
      `${untested}, and ${listSome(changed.map((secret) => secret.name))} may have changed since ${subject}. Create a new backup, and run the checks again. ${howToSkip(trial)}`,
    );
  const why = `${NOT_TESTED}, because no encrypted value was found.`;
  if (name !== undefined) return passed(`The master key ${name} is in the snapshot. ${why}`);
  if (doubtful === null) return passed(`The snapshot key opens the secrets. ${why}`);
  return passed(`The snapshot has the secrets from the time of ${subject}. ${why}`);
}

/** Returns null if no value can tell whether the key is right. */
async function testKey(
  masterKey: Extract<MasterKey, { secret: string }>,
  trial: Trial,
  { notes, context }: Host,
): Promise<Finding | null> {
  const { secret: name, answer, query } = masterKey;
  const value = Object.hasOwn(trial.secrets, name) ? trial.secrets[name] : undefined;
  if (value === undefined)
    return failed(`The master key ${name} is not in the snapshot. Correct master_key.secret in the system file.`);
  const columns = trial.encrypted.flatMap((one) => one.columns);
  if (answer === undefined) {
    const tally = tryBuiltIn({ name, value, secrets: trial.secrets }, columns, notes);
    return tally.samples === 0 ? null : judgeTally(tally, name, trial);
  }
  if (columns.length === 0 && (answer.kind !== 'command' || query !== undefined)) return null;
  if (answer.kind !== 'command' && query === undefined)
    return notChecked(
      'refused',
      `The master key ${name} was not tested: master_key.answer needs a query. Add one in the system file.`,
    );
  const values = query === undefined ? [] : columns.flatMap((one) => one.values);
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
): Promise<KeyProof> {
  if (answer.kind !== 'command') {
    const samples = values.map((value) => toSample(Buffer.from(value)));
    return proveKnownAnswer(
      { answer, secret, samples, now: context.clock.now() },
      { nodePath: context.nodePath, signal: context.signal },
    );
  }
  const proof = await proveByCommand(answer, secret, context, values.map((value) => `${value}\n`).join(''));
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

function judgeTally({ columns, samples, opened }: Tally, name: string, trial: Trial): Finding {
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

const wrongKey = (name: string, { subject }: Trial, detail: string): Finding =>
  failed(
    `The stored master key cannot decrypt ${subject} (${name}: ${detail}). If it was rotated, refresh the snapshot.`,
  );
