/** Lists the backups whose restore can be inserted into a runbook. */
import { isVerified } from '../../../contract/nightly.ts';
import { type RestoreTest, locationOf, unitsOf } from '../../../contract/restore-test.ts';
import { Backup } from '../../../contract/system.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import type { TestedBackup } from '../../runbooks/authoring/draft/definitions.ts';
import { toId } from '../../runbooks/authoring/runbook-text.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import type { System } from '../../runbooks/system-file/system.ts';
import { isEncrypted } from '../system-plan/plan-backup.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

const DATABASES = ['postgres', 'mysql', 'sqlite'] as const;

function targetKindOf({ backup }: RestoreTest): TestedBackup['targetKind'] | undefined {
  const engine = backup.engine === null ? undefined : engineOfFormat(backup.engine);
  if (engine !== undefined) return DATABASES.find((id) => id === engine.id);
  return unitsOf(backup).item === 'file' ? 'folder' : undefined;
}

/**
 * Returns the system's backups by name, and the others by location. An encrypted backup is only offered as a part of its
 * system, which knows where its key is.
 */
export function listTestedBackups(proofs: readonly RestoreTest[], system: System | null): Map<string, TestedBackup> {
  const inOrder = proofs.toSorted((a, b) => a.ended_at.localeCompare(b.ended_at));
  const latest = new Map(inOrder.map((proof) => [escapeTemplate(proof.backup.pattern), proof]));
  const tested = new Map<string, TestedBackup>();
  for (const [name, entry] of Object.entries(system?.definition.backups ?? {})) {
    const proof = latest.get(entry.at);
    tested.set(name, { name, entry, targetKind: (proof && targetKindOf(proof)) ?? 'folder' });
    latest.delete(entry.at);
  }
  for (const [at, proof] of latest) {
    const targetKind = targetKindOf(proof);
    if (targetKind === undefined || !isVerified(proof.outcome) || isEncrypted({ proof, passphrase: undefined }))
      continue;
    const location = { ...locationOf(proof.backup.source), at: proof.backup.pattern };
    const entry = Backup.parse(fillNestedTemplates(location, escapeTemplate));
    tested.set(at, { name: toId(proof.backup.name, 'backup'), entry, targetKind });
  }
  return tested;
}
