/** Builds the system file entry for a verified backup: its location, key and required contents. */
import type { SecretSpec } from '../../../contract/front-matter.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { unitsOf, locationOf } from '../../../contract/restore-test.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { checkIdOfBackup, Backup } from '../../../contract/system.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { hasPassword } from '../../detection/recognise/describe-backup.ts';
import { BACKUP_SECRET } from '../../backups/core/spec.ts';
import { toId } from '../../runbooks/authoring/runbook-text.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { APP_SECRET } from './known-secret.ts';
import { listIn } from './offer-parts.ts';
import { toAssertions } from './propose-checks.ts';
import type { SystemPlan } from './system-plan.ts';
import type { TriedBackup } from './try-checks.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';
import { flattenTree, type RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

export interface PlannedBackup extends TriedBackup {
  /** The backup's name in the system file. */
  name: string;
  entry: Backup;
  /** Name of the secret that holds the passphrase, or null if the backup needs none. */
  passphraseFor: string | null;
}

type Opened = Pick<TriedBackup, 'proof' | 'passphrase'>;

const hasPassphrase = ({ passphrase, proof: { backup } }: Opened): boolean =>
  (passphrase ?? backup.source.passphrase_file ?? backup.source.passphrase_env) !== undefined;

/** The key may be for a nested part only, such as an encrypted dump in a plain archive. */
function levelsOf({ proof: { backup, tree } }: Opened): Pick<RestoreTestNode, 'engine' | 'cipher'>[] {
  const nodes = tree ? flattenTree(tree) : [];
  // A zip file without a dump in it is usually somebody's document.
  const backups = nodes.filter(
    ({ engine, cipher, parts }) => engine !== 'zip' || cipher !== undefined || parts.length > 0,
  );
  return [{ engine: backup.engine ?? undefined, cipher: backup.cipher }, ...backups];
}

export function isEncrypted(tried: Opened): boolean {
  const { backup } = tried.proof;
  const hasKey = hasPassphrase(tried) || backup.source.key_file !== undefined;
  return levelsOf(tried).some(({ engine, cipher }) => {
    if (hasPassword(engine, engine !== backup.engine || backup.is_encrypted) || cipher !== undefined) return true;
    return hasKey && engine !== undefined && FORMATS[engine].mayHavePassword === true;
  });
}

const inFile = (path: string, prompt: string, variable?: string): SecretSpec => ({
  sources: [{ file: escapeTemplate(path), variable }, 'prompt'],
  prompt,
});

/** @param stored Name of the passphrase in the credential store. */
function addKey(plan: SystemPlan, tried: TriedBackup, name: string, stored: string) {
  if (!isEncrypted(tried)) return { key: undefined, passphraseFor: null };
  const { source } = tried.proof.backup;
  if (tried.ownKey !== undefined && source.key_file === undefined) return { key: tried.ownKey, passphraseFor: null };
  const { key_file: keyFile, passphrase_file: file, passphrase_env: env } = source;
  const prompt = 'Backup passphrase';
  const passphrase: SecretSpec =
    file === undefined
      ? {
          sources: [
            ...(env === undefined ? [] : [{ env }]),
            { keychain: tried.credential ?? `backup/${stored}` },
            'prompt',
          ],
          prompt,
        }
      : inFile(file, prompt);
  const binary = levelsOf(tried).some(({ cipher }) => cipher?.kind === 'openpgp') ? { binary: true } : {};
  const spec = keyFile === undefined ? passphrase : { ...inFile(keyFile, 'Backup key'), ...binary };
  const key = plan.share('secrets', BACKUP_SECRET, spec, name);
  if (keyFile === undefined) return { key, passphraseFor: key };
  const passphraseFor = hasPassphrase(tried) ? passphraseSecretOf(key) : null;
  if (passphraseFor !== null && plan.existing?.secrets?.[passphraseFor] === undefined)
    plan.entries.secrets[passphraseFor] = passphrase;
  return { key, passphraseFor };
}

/** Strips the system prefix. For example, backup shop-db in system shop becomes "db". */
function nameInSystem({ proof: { backup } }: TriedBackup, system: string): string {
  const rest = toId(backup.name, system).replace(new RegExp(`^${system}(?:-|$)`, 'u'), '');
  return toId(rest, unitsOf(backup).item === 'file' ? 'files' : 'database');
}

/** Row counts go under `rows`, because the `restore` step reads them from there too. */
function demandsOf({ asked: proof, checks, questions }: TriedBackup): Pick<Backup, 'rows' | 'assert'> {
  const counts = unitsOf(proof.backup).item === 'row' ? checks.filter(({ kind }) => kind === 'rows') : [];
  const titles = toAssertions(proof, counts).map(({ title }) => title);
  const assert = questions.assert?.filter(({ title }) => !titles.includes(title)) ?? [];
  const rows = counts.map(({ table, limit }) => [escapeTemplate(table ?? ''), limit] as const);
  return {
    rows: rows.length === 0 ? undefined : Object.fromEntries(rows),
    assert: assert.length === 0 ? undefined : assert,
  };
}

/** Compares with the first passphrase that was entered. */
function hasSamePassphrase({ passphrase }: TriedBackup, all: readonly TriedBackup[]): boolean {
  const first = all.find((one) => one.passphrase !== undefined)?.passphrase;
  return passphrase === undefined || Buffer.from(passphrase).equals(Buffer.from(first ?? ''));
}

/** @param all The backups that are added together. Those with the same passphrase share one stored credential. */
export function addBackup(
  plan: SystemPlan,
  tried: TriedBackup,
  all: readonly TriedBackup[],
  check?: string,
): PlannedBackup {
  const { system } = plan;
  const { proof, questions, appKey } = tried;
  const wanted = nameInSystem(tried, system);
  const stored = plan.existing === null && hasSamePassphrase(tried, all) ? system : `${system}-${wanted}`;
  const { key, passphraseFor } = addKey(plan, tried, wanted, stored);
  const secret =
    appKey && plan.share('secrets', APP_SECRET, inFile(appKey.file, 'Application key', appKey.variable), wanted);
  const { rows, assert } = demandsOf(tried);
  const texts = {
    ...locationOf(proof.backup.source),
    at: proof.backup.pattern,
    // It tells the target check and the requirements that the new cluster needs Velero.
    engine: proof.backup.engine === 'velero' ? proof.backup.engine : undefined,
    key,
    database: listIn(proof, 'databases')[0],
    max_age: questions.max_age,
    holds: questions.holds,
    rows,
    assert,
    check,
    app_key: questions.key && { ...questions.key, secret: secret ?? APP_SECRET },
  };
  const entry = Backup.parse(fillNestedTemplates(texts, escapeTemplate));
  return { ...tried, entry, passphraseFor, name: plan.add('backups', wanted, entry) };
}

/** Each additional database in a dump gets its own backup entry. The tested checks only apply to the first one. */
export function backupOfDatabase(
  plan: SystemPlan,
  { name, entry }: PlannedBackup,
  database: string | undefined,
): string {
  if (database === undefined || escapeTemplate(database) === entry.database) return name;
  const { key, max_age } = entry;
  const other = { ...locationOf(entry), key, database: escapeTemplate(database), max_age };
  return plan.add('backups', toId(database, name), other);
}

/** Returns the passphrases that the user entered, keyed by their names in the system file. */
export function typedPassphrases(backups: readonly PlannedBackup[]): Record<string, string> {
  return Object.fromEntries(
    backups.flatMap(({ passphraseFor: name, passphrase }) =>
      name === null || passphrase === undefined ? [] : [[name, Buffer.from(passphrase).toString('utf8')]],
    ),
  );
}

/**
 * Records each restore test as the result of its backup's check.
 * @returns When each result expires, or null if it did not pass.
 */
export function recordTests({ readiness }: DataFolder, runbook: Runbook, backups: readonly PlannedBackup[]) {
  return backups.map(({ name, entry, proof }) => {
    const check = checkIdOfBackup(name, entry);
    // In a dump with several databases, the user may have deselected the one that has the checks.
    if (!runbook.checks.some((one) => one.id === check)) return null;
    const result = readiness.recordProof(runbook, check, proof).checks.find((one) => one.id === check);
    return isVerified(proof.outcome) ? (result?.expires_at ?? null) : null;
  });
}
