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
import { findUndecryptable, isCiphertext } from './try-secrets.ts';
import { APPLICATIONS } from '../../../applications/catalogue.ts';

interface Trial {
  system: string;
  secrets: MasterKeyValue['secrets'];
  /** One entry for each database. */
  encrypted: readonly EncryptedValues[];
  /** What the data is called in messages. */
  subject: string;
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

export async function judgeMasterKey(trial: Trial, { masterKey, notes, context }: Host): Promise<Finding> {
  if (masterKey === undefined)
    return notChecked(
      'no-proof',
      `The system file names no master key. Add master_key with a secret. ${howToSkip(trial)}`,
    );
  if ('none' in masterKey) return judgeWithoutKey(masterKey.none, trial);
  const { secret: name, answer, query } = masterKey;
  const value = Object.hasOwn(trial.secrets, name) ? trial.secrets[name] : undefined;
  if (value === undefined)
    return failed(`The master key ${name} is not in the snapshot. Correct master_key.secret in the system file.`);
  const columns = trial.encrypted.flatMap((one) => one.columns);
  if (answer === undefined) {
    const tally = tryBuiltIn({ name, value, secrets: trial.secrets }, columns, notes);
    if (tally.samples === 0 && hasNothingEncrypted(trial))
      return passed(`The master key ${name} is in the snapshot. Nothing in ${trial.subject} is encrypted with it yet.`);
    return columns.length === 0 ? noValues(name, trial) : judgeTally(tally, name, trial);
  }
  if (columns.length === 0 && (answer.kind !== 'command' || query !== undefined)) return noValues(name, trial);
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

function noValues(name: string, trial: Trial): Finding {
  const error = trial.encrypted.find((database) => database.error !== undefined)?.error;
  if (error !== undefined) return notChecked('no-proof', `The master key ${name} was not tested, because ${error}.`);
  return notChecked(
    'no-proof',
    `The master key ${name} was not tested: no value with a known cipher was found in ${trial.subject}. ${howToCheck(trial)}`,
  );
}

/** A search can miss values in an unknown format, so only the columns that an application file names are evidence. */
function hasNothingEncrypted({ encrypted }: Trial): boolean {
  const isPlain = ({ described, columns, error }: EncryptedValues): boolean => {
    if (described === undefined) return error === undefined && columns.length === 0;
    return described === 'empty' && !columns.some(isCiphertext);
  };
  return encrypted.some(({ described }) => described === 'empty') && encrypted.every(isPlain);
}

/** Returns the columns that an application is known to encrypt with a key that is not restored with its data. */
function columnsThatNeedKey(databases: readonly EncryptedValues[]): ColumnValues[] {
  const names = APPLICATIONS.flatMap(({ master_key: key }) => key ?? [])
    .filter(({ in_data }) => in_data === undefined)
    .flatMap(({ encrypted }) => Object.keys(encrypted?.columns ?? {}));
  return databases
    .filter(({ described }) => described === 'filled')
    .flatMap(({ columns }) => columns.filter(({ column }) => names.includes(column)));
}

/**
 * The reason may have been true when it was written, before users stored anything encrypted. Ciphertext in an unknown
 * column does not contradict it, because a client or another service may hold that key.
 */
function judgeWithoutKey(reason: string, { encrypted, secrets, subject }: Trial): Finding {
  const needingKey = columnsThatNeedKey(encrypted);
  const locked = findUndecryptable(secrets, needingKey);
  if (locked.length === 0) {
    const others = encrypted.flatMap(({ columns }) => columns).filter((column) => !needingKey.includes(column));
    const untested = new Set(others.filter(isCiphertext).map(({ column }) => column));
    const note =
      untested.size === 0 ? '' : ` Values in ${listSome([...untested])} look encrypted, and were not tested.`;
    return passed(`The snapshot key opens the secrets. No master key: ${reason.replace(/\.$/u, '')}.${note}`);
  }
  return notChecked(
    'no-proof',
    `No secret in the snapshot decrypts ${listSome(locked)} in ${subject}. Add the key's file to snapshot.include in the system file, refresh the snapshot, and name the key under master_key.`,
  );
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
      const id = `${column} (${scheme.name})`;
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
