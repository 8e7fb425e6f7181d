/** Puts the chosen checks to the newest copy, found as the runbook will find it. */
import { EngineError } from '../../../contract/errors.ts';
import type { KnownSecret, ProposedCheck } from '../../../contract/proposed-check.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import type { ProofRequest } from '../../proof/prove/proofs.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import { type AppKeySource, readAppKeys } from './app-key.ts';
import { FORMATS } from '../../backup/formats/formats.ts';
import type { RestoredQuery } from '../../backup/contents/count-tables.ts';
import { APP_SECRET, detectCipher, plantedRowAssertion, storedSecretQuery } from './known-secret.ts';
import { UNNAMED } from './offer-parts.ts';
import { formatHours, toAssertions } from './propose-checks.ts';
import { QueryFailed } from '../../backup/core/restored.ts';
import type { BackupSpec } from '../../backup/core/spec.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { isWritable, toWritablePattern } from './writable-text.ts';

export interface BackupToKeep extends Pick<ProofRequest, 'passphrase'> {
  proof: BackupProof;
  /** Those that are not ticked are left out. */
  checks: readonly ProposedCheck[];
  knownSecret?: KnownSecret | undefined;
}

export type Progress = Pick<ProofRequest, 'signal' | 'onProgress'>;

/** Its `proof` is the one with the checks, and its `checks` are those that were ticked. */
export interface TriedBackup extends BackupToKeep {
  /** The proof that the person saw. */
  asked: BackupProof;
  /** The name of the database that was counted, if the dump creates it. */
  database: string | null;
  appKey: AppKeySource | undefined;
  questions: Pick<BackupSpec, 'assert' | 'key' | 'max_age' | 'holds'>;
}

/** A check that fails is a result. @throws EngineError `bad` when the copy does not restore, or the known secret is not found */
export async function tryChecks(
  { proofs }: DataFolder,
  request: BackupToKeep & Progress,
  system: { runbook: string; rpo: string | null; holds: string[] },
): Promise<TriedBackup> {
  const { proof: first, knownSecret, passphrase, signal, onProgress } = request;
  const ticked = request.checks.filter((check) => check.ticked);
  const planted = plantedRow(first, knownSecret);
  const assert = [...toAssertions(first, ticked), ...planted];
  const max_age = ageBelowRpo(ticked, system.rpo);
  const holds = system.holds.length === 0 ? undefined : system.holds;
  const { source, engine } = first.backup;
  const pattern = toWritablePattern(first.backup.pattern);
  // a given name would hide whether the dump creates its database by itself
  const database =
    engine === 'postgres-plain' && first.evidence['databases'] === undefined ? undefined : source.database;
  const backup = await proofs.recognise({ ...source, database, at: pattern }, { passphrase, signal });
  const secrets = createSecretStore();
  const { size, full_size: full } = factsOf(first.evidence);
  const common = {
    backup,
    fullSize: full === size ? undefined : full,
    by: first.by,
    passphrase,
    signal,
    onProgress,
    secrets,
  };
  try {
    const { key, appKey } = await findKey(proofs, common, first, knownSecret);
    const names: (string | null)[] = [];
    const proof = await proofs.prove({
      ...common,
      runbook: system.runbook,
      assert,
      key,
      check: { max_age, rpo: system.rpo ?? undefined, holds },
      isTimed: true, // for the time limits of the runbook's steps
      whileRestored: async (query) => void names.push(await askDatabaseName(backup, query)),
    });
    const [named] = names;
    if (named === undefined || proof.outcome === 'unknown') throw notRestored(proof);
    if (proof.checks.some(({ title, ok }) => !ok && title === planted[0]?.title))
      throw new EngineError('bad', `Nothing was saved: the planted value is not in ${knownSecret?.place ?? ''}.`, {
        hint: 'Check the place and the value. A row that you plant today is only in the next backup.',
      });
    // the runbook finds its copies by the pattern that was asked here
    return {
      proof: { ...proof, backup: { ...proof.backup, pattern } },
      ...{ asked: first, checks: ticked, appKey, passphrase, database: named },
      questions: { max_age, holds, assert: assert.length === 0 ? undefined : assert, key },
    };
  } finally {
    secrets.forgetAll();
  }
}

async function askDatabaseName({ engine }: BackupProof['backup'], query: RestoredQuery): Promise<string | null> {
  const client = engine === null ? undefined : FORMATS[engine].content.dialect?.client;
  // An archive of pg_dump is restored under any name.
  if (client === undefined || engine === 'postgres-custom') return null;
  const name = await query(client.kind === 'mysql' ? 'SELECT database()' : 'SELECT current_database()');
  return UNNAMED.test(name) || !isWritable(name) ? null : name;
}

/** A backup without an age of its own may be as old as the system's RPO, and never older. */
function ageBelowRpo(checks: readonly ProposedCheck[], rpo: string | null): string | undefined {
  const hours = checks.find(({ kind }) => kind === 'copy-age')?.limit;
  return hours === undefined || (rpo !== null && hours * 3_600 >= durationSeconds(rpo))
    ? undefined
    : formatHours(hours);
}

function notRestored({ summary }: BackupProof): EngineError {
  return new EngineError('bad', `Nothing was saved. ${summary}`, { hint: 'Prove the newest copy again, then save.' });
}

function plantedRow(proof: BackupProof, secret: KnownSecret | undefined): NonNullable<BackupSpec['assert']> {
  if (secret === undefined || secret.key_file !== undefined) return [];
  if (secret.value !== undefined) return [plantedRowAssertion(proof, secret.place, secret.value)];
  throw new EngineError('usage', `Nothing says what ${secret.place} must hold.`, {
    hint: 'Give the planted value, or the file of the key that opens it.',
  });
}

/** Costs a restore of its own: how a value is encrypted shows only on the value. Puts the key among the request's secrets. */
async function findKey(
  proofs: DataFolder['proofs'],
  request: ProofRequest,
  first: BackupProof,
  secret: KnownSecret | undefined,
): Promise<{ key?: BackupSpec['key']; appKey?: AppKeySource }> {
  if (secret?.key_file === undefined) return {};
  const query = storedSecretQuery(first, secret.place);
  const keys = readAppKeys(secret.key_file);
  try {
    const answers: string[] = [];
    const orNothing = (thrown: unknown): string => {
      if (thrown instanceof QueryFailed) return '';
      throw thrown;
    };
    const proof = await proofs.prove({
      ...request,
      whileRestored: async (ask) => void answers.push(await ask(query).catch(orNothing)),
    });
    const [stored] = answers;
    if (stored === undefined) throw notRestored(proof);
    if (stored === '')
      throw new EngineError('bad', `Nothing was saved: the backup has no value in ${secret.place}.`, {
        hint: 'Check the name of the column or file.',
      });
    const { answer, key, source } = await detectCipher(
      { stored, keys, value: secret.value, now: Date.parse(proof.ended_at) },
      { nodePath: findInstallation().node },
    );
    request.secrets?.put(APP_SECRET, Buffer.from(key), `file ${source.file}`);
    return { key: { secret: APP_SECRET, query, answer }, appKey: source };
  } finally {
    for (const { key } of keys) key.fill(0);
  }
}
