/** Reads the secrets of the runbooks that a kit carries, from wherever this laptop has them. */
import { dirname, isAbsolute, join } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import type { KitGap } from '../../../contract/kit.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { toSentence } from '../../../contract/wording.ts';
import type { NamedBackup } from '../../detection/recognise/recognise-named.ts';
import { isFile } from '../../base/files/file-access.ts';
import { isWrittenInKit } from '../../base/files/kit-folder.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import type { SecretStore } from '../../base/secrets/secret.ts';
import { obtainSecret } from '../../audit-log/credentials/obtain-secret.ts';
import { secretFilePath } from '../../audit-log/credentials/read-source.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { secretPath, storageSecretPath } from '../../runbooks/kit/kit-layout.ts';
import { idsOf } from '../../runbooks/own-runbooks/survey.ts';
import { fillRunbook } from '../status/filled-runbook.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { fillSecretSpec, valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { readStorageAccess } from './read-storage-access.ts';
import type { RunbookGroup } from './select-runbooks.ts';
import { secretsOfProbe } from '../../runbooks/format/probe-secrets.ts';

export class CollectedSecrets {
  /** The plaintext of each file in the kit, keyed by its path. */
  readonly plaintexts = new Map<string, Buffer>();
  readonly secrets: KitContents['secrets'] = [];
  readonly storage: KitContents['storage'] = [];
  readonly knownHosts = new Set<string>();
  /** What must not appear in any other file of the kit. */
  readonly values: Buffer[] = [];
  /** The files on this laptop that hold a secret. */
  readonly files = new Set<string>();
  /** The files and the entries of the credential store whose change outdates the kit. */
  readonly sourceFiles = new Set<string>();
  readonly credentials = new Set<string>();
  readonly gaps: KitGap[] = [];

  /** Returns the path, which is numbered if another value already has it. */
  put(path: string, value: Uint8Array): string {
    for (let count = 1; ; count += 1) {
      const free = count === 1 ? path : path.replace(/\.age$/u, `.${count}.age`);
      if (!this.plaintexts.has(free)) this.plaintexts.set(free, Buffer.from(value));
      if (this.plaintexts.get(free)?.equals(value) === true) return free;
    }
  }

  wipe(): void {
    for (const bytes of [...this.plaintexts.values(), ...this.values]) bytes.fill(0);
  }
}

export async function collectSecrets(
  folder: DataFolder,
  groups: readonly RunbookGroup[],
  collected: CollectedSecrets,
): Promise<void> {
  for (const entry of groups.flatMap(({ entries }) => entries)) {
    const { runbook, backups } = entry;
    const store = createSecretStore();
    try {
      for (const [name, spec] of Object.entries(runbook.front.secrets ?? {}))
        if (name !== SNAPSHOT_KEY)
          await collectSecret(folder, { runbook, backups, ids: idsOf(entry), name, spec, store }, collected);
      for (const backup of backups) await collectStorage(folder, { runbook, backup, store }, collected);
      noteTargetKeys(folder, runbook, collected);
    } finally {
      store.forgetAll();
    }
  }
}

export const isOutsideKit = ({ at }: NamedBackup): boolean => isAbsolute(at) && !isWrittenInKit(at);

interface WantedSecret {
  runbook: Runbook;
  backups: readonly NamedBackup[];
  ids: string[];
  name: string;
  spec: SecretSpec;
  store: SecretStore;
}

async function collectSecret(folder: DataFolder, wanted: WantedSecret, collected: CollectedSecrets): Promise<void> {
  const { runbook, ids, name, store } = wanted;
  const { system } = runbook.front;
  const spec = fillSecretSpec(wanted.spec, valuesFor(folder, runbook).known);
  const place = { folder: runbookFolder(runbook), processEnv: folder.options.env };
  const sources = spec.sources.filter((source) => source !== 'prompt');
  const entries = sources.flatMap((source) => ('keychain' in source ? source.keychain : []));
  for (const entry of entries) collected.credentials.add(entry);
  for (const file of sources.flatMap((source) => ('file' in source ? secretFilePath(source.file, place) : []))) {
    collected.files.add(file);
    collected.sourceFiles.add(file);
  }
  const report = (why: string): void => {
    const text = `The secret ${name} of ${system} is not in the kit: ${toSentence(why)} The operator must enter it during a recovery.`;
    const command = entries[0] === undefined ? null : ['credentials', 'set', entries[0]];
    collected.gaps.push({ kind: 'secret', system, text, command, missing: `the secret ${name} of ${system}` });
  };
  try {
    const context = { ...place, store, dead: [], keychain: folder.credentials, runbook: runbook.front };
    const obtained = await obtainSecret(name, spec, context);
    if (obtained.kind === 'found') return addSecret(collected, { system, name, ids }, obtained.secret.bytes());
    // A recovery key has its own share sheets.
    if (sources.some((source) => 'escrow' in source)) return;
    const opensBackup = wanted.backups.some((backup) =>
      secretsOfProbe({ ...backup, key: undefined }, runbook.front).includes(name),
    );
    if (obtained.tried.length > 0) report(obtained.tried.map(({ source, why }) => `${source}: ${why}`).join('; '));
    else if (opensBackup) report('it is only ever typed in');
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    report(describeError(thrown));
  }
}

function addSecret(
  collected: CollectedSecrets,
  { system, name, ids }: { system: string; name: string; ids: readonly string[] },
  value: Uint8Array,
): void {
  const file = collected.put(secretPath(system, name), value);
  const known = collected.secrets.find((one) => one.file === file);
  if (known === undefined) collected.secrets.push({ system, name, runbooks: [...ids], file });
  else known.runbooks.push(...ids);
  collected.values.push(Buffer.from(value));
}

async function collectStorage(
  folder: DataFolder,
  { runbook, backup, store }: { runbook: Runbook; backup: NamedBackup; store: SecretStore },
  collected: CollectedSecrets,
): Promise<void> {
  const { system } = runbook.front;
  const { at } = backup;
  const path = storageSecretPath(system, at);
  if (path === null || collected.storage.some((one) => one.system === system && one.at === at)) return;
  const access = await readStorageAccess(folder, { backup, store, base: runbookFolder(runbook) });
  for (const file of access.files) [collected.files, collected.sourceFiles].forEach((files) => files.add(file));
  for (const entry of access.entries) collected.credentials.add(entry);
  for (const line of access.hostKeys) collected.knownHosts.add(line);
  collected.values.push(...access.values.map((value) => Buffer.from(value)));
  if (access.text !== null) collected.storage.push({ system, at, file: collected.put(path, Buffer.from(access.text)) });
  const missing = access.isUnreadable === true ? { missing: `the storage credentials of ${system}` } : {};
  for (const problem of access.problems)
    collected.gaps.push({ kind: 'storage', system, text: `${at}: ${problem}`, command: null, ...missing });
  for (const note of access.notes ?? [])
    collected.gaps.push({ kind: 'storage', system, text: `${at}: ${note}`, command: null, is_note: true });
}

/** These files give access to production, not to a backup, so a kit does not carry them. */
function noteTargetKeys({ dataDir }: DataFolder, runbook: Runbook, collected: CollectedSecrets): void {
  const { fill, pathOf } = fillRunbook(runbook, dataDir);
  const { system } = runbook.front;
  const snapshot = runbook.system?.definition.snapshot;
  if (snapshot?.identity !== undefined) collected.files.add(pathOf(fill(snapshot.identity)));
  if (snapshot !== undefined && 'file' in snapshot && snapshot.file !== undefined)
    collected.files.add(join(dirname(pathOf(fill(snapshot.file))), '.env'));
  for (const file of (runbook.system?.files.keys ?? []).map((key) => pathOf(fill(key))).filter(isFile)) {
    collected.files.add(file);
    const text = `${file} gives access to a target of ${system}, and is not in the kit. The operator needs separate credentials for that target.`;
    collected.gaps.push({ kind: 'secret', system, text, command: null });
  }
}
