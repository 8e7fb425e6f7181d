/** Provides the secrets, toolbox and temporary folder that are needed to read a backup without a runbook. */
import { isSealOpened } from '../../keys/register/register.ts';
import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import type { BackupSource } from '../../../contract/restore-test.ts';
import { readNamedFile } from '../../base/files/read-text-file.ts';
import { normalizeSecret } from '../../base/files/typed-secret.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { pickStoreVariables, withToolbox } from '../readiness/readiness.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { removeWhenKilled } from '../../base/tool/remove-when-killed.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import { BACKUP_SECRET } from '../../backups/core/spec.ts';
import { engineVariablesOf } from '../../backups/servers/container-engine.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { ProbeOf } from '../../../contract/check.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';

const MARKER = `prove/${process.pid}`;

export interface RestoreTestDeps {
  clock: Clock;
  runTool: RunTool;
  journal: Journal;
  dataDir: string;
  nodePath: string;
  /** The engine process's environment. */
  env: Readonly<Record<string, string | undefined>>;
  keychain: Keychain;
}

export interface BackupAccess {
  /** A passphrase or key text. It is copied, so the caller must wipe its own buffer. */
  passphrase?: Uint8Array | string | undefined;
  /** The secrets that `key` and `source.credentials` refer to. */
  secrets?: SecretStore | undefined;
  /** The secret that opens the backup, unless the user has typed a passphrase or named a key file. */
  keySecret?: string | undefined;
  declaredSecrets?: BackupContext['declaredSecrets'];
  hosts?: BackupContext['hosts'];
  reads?: BackupContext['reads'];
  signal?: AbortSignal | undefined;
}

/** Gives a test the key of a runbook's backup under its own name, by which its passphrase is found. */
export function keyOfBackup({ front }: Runbook, { cipher }: ProbeOf<'backup'>): BackupAccess {
  return { keySecret: cipher?.secret, declaredSecrets: front.secrets };
}

export async function withTestContext<T>(
  deps: Omit<RestoreTestDeps, 'journal'> & Partial<RestoreTestDeps>,
  source: BackupSource,
  access: BackupAccess,
  work: (context: BackupContext) => Promise<T>,
): Promise<T> {
  const { clock, runTool, dataDir, nodePath, keychain, journal } = deps;
  const env = toolEnvironment(deps.env, []);
  const scratchDir = join(dataDir, 'scratch');
  const secrets = createSecretStore();
  try {
    const passwordSecret = takeSecrets(secrets, source, access, deps.env);
    const redactor = createRedactor(secrets.all(), env);
    const context: BackupContext = {
      clock,
      runTool,
      dataDir,
      nodePath,
      keychain,
      scratchDir,
      secrets,
      passwordSecret,
      declaredSecrets: access.declaredSecrets,
      redactor,
      env: withToolbox(env, dataDir),
      credentialsEnv: { ...pickStoreVariables(deps.env), ...env },
      containerEnv: engineVariablesOf(deps.env),
      // Stopping a program kills all with its marker, so work that overlaps must not share one.
      marker: `${MARKER}/${randomUUID()}`,
      resolve: (path) => resolve(path),
      hosts: access.hosts,
      isSealOpened: journal && ((seal) => isSealOpened(journal, seal)),
      reads: access.reads,
      progress: () => {},
      signal: access.signal ?? new AbortController().signal,
    };
    // The empty folder is a marker. It tells the next start that a restore test did not finish, wherever its data was
    // stored.
    const marked = (): Promise<T> => removeAfter(createTemporaryFolder(scratchDir), () => work(context));
    return await removeWhenKilled({ scratchDir, marker: MARKER }, marked).finally(() => redactor.forget());
  } finally {
    secrets.forgetAll();
  }
}

/** Returns the name of the secret that opens the backup. */
function takeSecrets(
  secrets: SecretStore,
  source: BackupSource,
  access: BackupAccess,
  env: RestoreTestDeps['env'],
): string {
  for (const one of access.secrets?.all() ?? []) secrets.put(one.name, Buffer.from(one.bytes()), one.source);
  const { key_file: keyFile, passphrase_file: file, passphrase_env: variable } = source;
  const { keySecret } = access;
  const isReplaced = (access.passphrase ?? keyFile) !== undefined;
  if (keySecret !== undefined && !isReplaced && (secrets.get(keySecret) !== null || (file ?? variable) === undefined))
    return keySecret;
  if (keyFile !== undefined) {
    const key = readNamedFile(keyFile, SIZE_LIMITS.secret);
    // A binary OpenPGP key may end in a newline byte, which must not be trimmed.
    secrets.put(
      BACKUP_SECRET,
      [0x94, 0x95, 0xc5].includes(key[0] ?? 0) ? key : normalizeSecret(key),
      `file ${keyFile}`,
    );
  }
  const passphrase =
    access.passphrase ?? (file === undefined ? env[variable ?? ''] : readNamedFile(file, SIZE_LIMITS.secret));
  if (passphrase === undefined || passphrase.length === 0) return BACKUP_SECRET;
  const name = keyFile === undefined ? BACKUP_SECRET : passphraseSecretOf(BACKUP_SECRET);
  secrets.put(name, normalizeSecret(Buffer.from(passphrase)), 'passphrase');
  return BACKUP_SECRET;
}
