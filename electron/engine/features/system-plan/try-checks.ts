/** Runs the selected checks against the latest backup, located the same way as in the runbook. */
import { EngineError } from '../../../contract/errors.ts';
import type { KnownSecret, ProposedCheck } from '../../../contract/proposed-check.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { RestoreTestRequest } from '../../checks/restore-test/run-restore-test.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import { type AppKeySource, readAppKeys } from './app-key.ts';
import type { RestoredQuery } from '../../backups/contents/count-tables.ts';
import { APP_SECRET, detectCipher, canaryRowAssertion, storedSecretQuery } from './known-secret.ts';
import { UNNAMED } from './offer-parts.ts';
import { formatHours, toAssertions } from './propose-checks.ts';
import { QueryFailed } from '../../backups/core/restored.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { isWritable, toWritablePattern } from '../../base/files/writable-text.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import type { PartRestore } from '../../../contract/check.ts';

export interface BackupToKeep extends Pick<RestoreTestRequest, 'passphrase'> {
  proof: RestoreTest;
  /** Checks that are not ticked are ignored. */
  checks: readonly ProposedCheck[];
  knownSecret?: KnownSecret | undefined;
}

export type Progress = Pick<RestoreTestRequest, 'signal' | 'onProgress'>;

/** `proof` is the restore test that included the checks, and `checks` contains only the ticked ones. */
export interface TriedBackup extends BackupToKeep {
  /** The original restore test that the user saw. */
  asked: RestoreTest;
  /** Name of the tested database, if the dump creates it. */
  database: string | null;
  appKey: AppKeySource | undefined;
  /** The secret of the existing system that opens the backup. */
  ownKey?: string | undefined;
  /** The entry of the passphrase in the credential store, if systems share it. */
  credential?: string | undefined;
  questions: Pick<BackupSpec, 'assert' | 'key' | 'max_age' | 'holds'>;
}

/**
 * A failed check is returned as a result.
 * @throws EngineError `bad` if the restore fails or the canary is not found.
 */
export async function tryChecks(
  { proofs }: DataFolder,
  request: BackupToKeep & Progress,
  system: { runbook: string; rpo: string | null; holds: string[]; restores: PartRestore[] },
): Promise<TriedBackup> {
  const { proof: first, knownSecret, passphrase, signal, onProgress } = request;
  const ticked = request.checks.filter((check) => check.ticked);
  const planted = plantedRow(first, knownSecret);
  const assert = [...toAssertions(first, ticked), ...planted];
  const holds = system.holds.length === 0 ? undefined : system.holds;
  const { source, engine } = first.backup;
  // With a WAL archive, the RPO applies to the archive, and the base backup may be much older.
  const max_age =
    hasWalArchive(engine, source.wal) && system.rpo !== null ? undefined : ageBelowRpo(ticked, system.rpo);
  const pattern = toWritablePattern(first.backup.pattern);
  // Passing a name would hide whether the dump creates its own database.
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
      check: { max_age, rpo: system.rpo ?? undefined, holds, restores: system.restores },
      isTimed: true, // The timing is used for the runbook's step budgets.
      whileRestored: async (query) => void names.push(await askDatabaseName(backup, query)),
    });
    const [named] = names;
    if (named === undefined || proof.outcome === 'unknown') throw notRestored(proof);
    if (proof.checks.some(({ title, ok }) => !ok && title === planted[0]?.title))
      throw new EngineError(
        'bad',
        `Nothing was saved: the canary value was not found in ${knownSecret?.place ?? ''}.`,
        {
          hint: 'Check the location and the value. A row that you add today only appears in the next backup.',
        },
      );
    // The runbook must find its backups with the same pattern that was tested here.
    return {
      proof: { ...proof, backup: { ...proof.backup, pattern } },
      asked: first,
      checks: ticked,
      appKey,
      passphrase,
      database: named,
      questions: { max_age, holds, assert: assert.length === 0 ? undefined : assert, key },
    };
  } finally {
    secrets.forgetAll();
  }
}

async function askDatabaseName({ engine }: RestoreTest['backup'], query: RestoredQuery): Promise<string | null> {
  const catalog = engine === null ? undefined : engineOfFormat(engine)?.sql?.catalog;
  // A pg_dump archive can be restored under any name.
  if (catalog === undefined || engine === 'postgres-custom') return null;
  const name = await query(catalog.currentDatabase);
  return UNNAMED.test(name) || !isWritable(name) ? null : name;
}

/** Returns an age limit only if it is stricter than the system's RPO, which applies by default. */
function ageBelowRpo(checks: readonly ProposedCheck[], rpo: string | null): string | undefined {
  const hours = checks.find(({ kind }) => kind === 'copy-age')?.limit;
  return hours === undefined || (rpo !== null && hours * 3_600 >= durationSeconds(rpo))
    ? undefined
    : formatHours(hours);
}

function notRestored({ summary }: RestoreTest): EngineError {
  return new EngineError('bad', `Nothing was saved. ${summary}`, { hint: 'Test the latest backup again, then save.' });
}

function plantedRow(proof: RestoreTest, secret: KnownSecret | undefined): NonNullable<BackupSpec['assert']> {
  if (secret === undefined || secret.key_file !== undefined) return [];
  if (secret.value !== undefined) return [canaryRowAssertion(proof, secret.place, secret.value)];
  throw new EngineError('usage', `No expected value was provided for ${secret.place}.`, {
    hint: 'Provide the canary value, or the key file that decrypts it.',
  });
}

/**
 * Needs an extra restore, because the cipher can only be detected from a stored value. Adds the key to the request's
 * secrets.
 */
async function findKey(
  proofs: DataFolder['proofs'],
  request: RestoreTestRequest,
  first: RestoreTest,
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
        hint: 'Check the column or file name.',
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
