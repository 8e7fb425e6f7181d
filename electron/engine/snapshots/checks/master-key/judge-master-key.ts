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

interface Trial {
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

const HOW_TO_CHECK =
  'In the system file, add a query and an answer to master_key, or give a reason under master_key.none.';

export async function judgeMasterKey(trial: Trial, { masterKey, notes, context }: Host): Promise<Finding> {
  if (masterKey === undefined)
    return notChecked(
      'no-proof',
      'The system file names no master key. Add master_key with a secret, or give a reason under master_key.none.',
    );
  if ('none' in masterKey)
    return passed(`The snapshot key opens the secrets. No master key: ${masterKey.none.replace(/\.$/u, '')}.`);
  const { secret: name, answer, query } = masterKey;
  const value = Object.hasOwn(trial.secrets, name) ? trial.secrets[name] : undefined;
  if (value === undefined)
    return failed(`The master key ${name} is not in the snapshot. Correct master_key.secret in the system file.`);
  const columns = trial.encrypted.flatMap((one) => one.columns);
  const error = trial.encrypted.find((one) => one.error !== undefined)?.error;
  if (columns.length === 0 && (answer?.kind !== 'command' || query !== undefined))
    return notChecked(
      'no-proof',
      error === undefined
        ? `The master key ${name} was not tested: no encrypted value was found in ${trial.subject}. ${HOW_TO_CHECK}`
        : `The master key ${name} was not tested, because ${error}.`,
    );
  if (answer === undefined)
    return judgeTally(tryBuiltIn({ name, value, secrets: trial.secrets }, columns, notes), name, trial);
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
      `The master key ${name} was not tested: the application's encryption is not known. ${HOW_TO_CHECK}`,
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
