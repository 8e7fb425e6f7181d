/** A date in the stanza or in a check would pin the runbook to a single restic snapshot. */
import { EngineError } from '../../../contract/errors.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { isDated } from '../../backups/names/series.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';

export function refusePinnedSnapshot(
  { backup, evidence }: RestoreTest,
  { assert = [], key }: Pick<BackupSpec, 'assert' | 'key'>,
): void {
  if (backup.engine !== 'restic') return;
  const { stanza } = backup.source;
  const hasDatedPath = [evidence['paths']].flat().some((path) => typeof path === 'string' && isDated(path));
  if (stanza !== undefined && stanza !== evidence['host'] && isDated(stanza))
    throw new EngineError(
      'refused',
      `Nothing was saved: the name ${stanza} changes with the date, so a runbook could not restore the latest snapshot.`,
      {
        hint: 'Set --stanza to a host or fixed tag (restic backup --tag) that is unique to these snapshots, or remove the date from the backup name.',
      },
    );
  const dated = [...assert, ...(key === undefined ? [] : [key])].find(({ query }) => isDated(query));
  if (hasDatedPath && dated !== undefined)
    throw new EngineError(
      'refused',
      `Nothing was saved: the path in check "${dated.query}" contains a date, so it only matches this snapshot.`,
      {
        hint: 'Remove this check, or remove the date from the backup name.',
      },
    );
}
