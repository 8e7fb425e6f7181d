/** The backups and checks that have results on this laptop. Built-in examples never count towards coverage. */
import { matchesGlob } from 'node:path';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { CheckResult } from '../../../contract/readiness.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { textAt } from '../../base/files/foreign-yaml.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import { allIdsOfCheck } from '../../checks/readiness/current-check-id.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { factsOf } from '../../../contract/backup-facts.ts';

/** A running system must be backed up at least monthly to count as covered. */
const OLDEST_DAYS = 35;

export interface KnownBackup {
  name: string;
  /** All names by which the user can refer to this backup. */
  aliases: string[];
  /** Empty for a backup defined in a system file, because its check detects the format on every run. */
  engine: string;
  /** Path of the backup file or its repository. */
  path: string;
  madeAt: string;
  provenAt: string;
  /** Why the backup does not count towards coverage. Completes the sentence "Backup NAME …". */
  fault: string | null;
  hasFailed: boolean;
  proof?: RestoreTest;
}

export type KnownCheck = CheckResult & {
  name: string;
  system: string;
  aliases: string[];
  engine: string | null;
  isGood: boolean;
};

/**
 * @param beside Runbooks from the system files that were read. They take precedence over added runbooks with the same
 * id.
 */
export function listKnownChecks(folder: DataFolderReader, beside: readonly Runbook[]): KnownCheck[] {
  const added = ownRunbooksIn(folder.library.list());
  const runbooks = [...beside, ...added.filter(({ front }) => !beside.some((one) => one.front.id === front.id))];
  return runbooks.flatMap((runbook) =>
    folder
      .readiness(runbook)
      .checks.filter((check) => check.runbook === undefined)
      .map((check) => ({
        ...check,
        name: `${runbook.front.id}/${check.id}`,
        system: runbook.front.system,
        aliases: allIdsOfCheck(runbook, check.id).map((id) => `${runbook.front.id}/${id}`),
        engine:
          textAt(
            runbook.checks.find(({ block }) => block.id === check.id),
            'block',
            'engine',
          ) ?? null,
        isGood: (check.outcome === 'pass' || check.outcome === 'warn') && !check.expired,
      })),
  );
}

export function listKnownBackups(
  proofs: readonly RestoreTest[],
  checks: readonly KnownCheck[],
  now: number,
): KnownBackup[] {
  const latest = new Map<string, RestoreTest>();
  for (const proof of proofs) {
    const key = `${proof.backup.pattern}\n${proof.backup.source.stanza ?? ''}`;
    const before = latest.get(key);
    // A successful test of an older backup must not hide a failure of the latest one.
    if (
      before === undefined ||
      proof.choice.by === 'newest' ||
      Date.parse(proof.copy.made_at) >= Date.parse(before.copy.made_at)
    )
      latest.set(key, proof);
  }
  const all = [
    ...[...latest.values()].map(ofRestoreTest),
    ...checks.filter(({ kind }) => kind === 'backup').map(ofCheck),
  ];
  return all.map((backup) => {
    const days = Math.floor((now - Date.parse(backup.madeAt)) / DAY_MS);
    const later = all.find(
      (other) =>
        other.hasFailed && other.provenAt > backup.provenAt && (isCopyOf(other, backup) || isCopyOf(backup, other)),
    );
    return {
      ...backup,
      fault:
        backup.fault ??
        later?.fault ??
        (days > OLDEST_DAYS ? `was created ${days} days ago, and no newer backup is verified` : null),
    };
  });
}

/** A restore test and a runbook check can refer to different restore points of the same backup series. */
function isCopyOf(copy: KnownBackup, { path, proof }: KnownBackup): boolean {
  return (
    copy.path === path ||
    (copy.proof === undefined && proof !== undefined && matchesGlob(copy.path, proof.backup.pattern))
  );
}

function faultOf(outcome: string, level: unknown, engine: string | null): string | null {
  if (outcome === 'fail') return 'failed its last restore test';
  // Velero objects are read and compared, but never applied to a cluster.
  return (outcome === 'pass' || outcome === 'warn') && (isRestoredLevel(level) || engine === 'velero')
    ? null
    : 'has not been restored on this laptop';
}

function ofRestoreTest(proof: RestoreTest): KnownBackup {
  const { backup, copy, outcome, level, ended_at } = proof;
  const path = copy.at ?? backup.pattern;
  return {
    name: backup.name,
    aliases: [backup.name, backup.pattern, backup.source.at, path],
    engine: backup.engine ?? '',
    path,
    madeAt: copy.made_at,
    provenAt: ended_at,
    fault: faultOf(outcome, level, backup.engine),
    hasFailed: outcome === 'fail',
    proof,
  };
}

function ofCheck({ name, aliases, engine, evidence, checked_at, outcome, expired }: KnownCheck): KnownBackup {
  return {
    name,
    aliases,
    engine: engine ?? '',
    path: textAt(evidence, 'path') ?? '',
    madeAt: textAt(evidence, 'made_at') ?? checked_at ?? '',
    provenAt: checked_at ?? '',
    fault: faultOf(outcome, factsOf(evidence).level, engine) ?? (expired ? 'has an expired test result' : null),
    hasFailed: outcome === 'fail',
  };
}

export function describeBackup({ name, madeAt }: KnownBackup): string {
  return `backup ${name} (${madeAt.slice(0, 10)})`;
}
