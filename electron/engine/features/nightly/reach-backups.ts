/** Implements `prove --all --dry-run`, which locates each backup, tests its key and reads production's settings. */
import { describeError } from '../../../contract/errors.ts';
import { isRecognisedByContent, NO_SOURCE, sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { recogniseOwnBackup } from '../../data-folder/open/list-restore-points.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { fillCheck, valuesFor, withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { backupsOf, isSkipped, listOwnEntries, type OwnBackup, howToProvideSecret } from './own-backups.ts';
import { NOTHING_TO_TEST } from './run-nightly.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { refreshSystem, hasProduction } from '../refresh/refresh-system.ts';
import { listSnapshotSystems } from './nightly-snapshots.ts';
import { howToSign } from '../../runbooks/own-runbooks/how-to-sign.ts';
import { secretsOfProbe } from '../../runbooks/format/probe-secrets.ts';

const READ_MS = 45_000;

/** Returns the problems that would prevent the nightly run from testing a backup. */
export async function reachBackups(folder: DataFolder, skip: readonly string[] = []): Promise<string[]> {
  const found: (string | null)[] = [];
  for (const { path, runbook, error, signature } of listOwnEntries(folder)) {
    if (runbook === null) found.push(`${path}: ${describeError(error)}`);
    for (const own of backupsOf(folder, runbook).filter((one) => !isSkipped(one, skip))) {
      const problem =
        signature.state === 'altered'
          ? `${signature.reason ?? ''} ${howToSign(folder, path)}`
          : await findProblem(folder, own).catch(describeError);
      found.push(problem && `${own.runbook.front.id}, ${own.check.id}: ${problem}`);
    }
  }
  for (const file of listSnapshotSystems(folder, skip).trusted.filter(hasProduction)) {
    const { error } = await refreshSystem(folder, file, {
      by: null,
      checkOnly: true,
      signal: AbortSignal.timeout(READ_MS),
    });
    if (error !== null) found.push(`${file.definition.system}, snapshot: ${error}`);
  }
  return found.length === 0 ? [NOTHING_TO_TEST] : found.filter((problem) => problem !== null);
}

async function findProblem(folder: DataFolder, { runbook, check }: OwnBackup): Promise<string | null> {
  fillCheck(check, valuesFor(folder, runbook)); // Throws if a parameter has no value.
  const needed = secretsOfProbe({ ...check, or_at: undefined }, runbook.front);
  const missing = await withRunbookSecrets(folder, runbook, async (secrets) =>
    needed.find((name) => secrets.get(name) === null),
  );
  if (missing !== undefined) return `Secret ${missing} is not available. ${howToProvideSecret(runbook, missing)}`;
  const [source] = sourcesOf(check);
  const backup = source === undefined ? NO_SOURCE : await recogniseOwnBackup(folder, source, runbook);
  if (!('outcome' in backup)) return null;
  // A check that specifies its backup format uses the latest match, so ambiguity is not a problem.
  return factsOf(backup.evidence).reason === 'ambiguous' && !isRecognisedByContent(check) ? null : backup.summary;
}
