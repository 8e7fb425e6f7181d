/** Lists the backup series of a system, each with its test results. No side effects. */
import { dirname, posix, resolve, sep } from 'node:path';
import { factsOf } from '../../../contract/backup-facts.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { BackupHistory } from '../../../contract/system-view.ts';
import { checkIdOfBackup } from '../../../contract/system.ts';
import { defaultsOf, fillValues } from '../../runbooks/system-file/health-check-address.ts';
import type { RestoreTestMark } from './test-results.ts';
import { concernsSystem } from '../../backups/core/restore-scope.ts';

export interface SystemBackup extends Omit<BackupHistory, 'nights' | 'proven_copy_at' | 'has_wal_archive'> {
  isNeeded: boolean;
  hasWalArchive: boolean;
  /** Oldest first. */
  marks: RestoreTestMark[];
}

/** A backup that is checked by several runbooks is listed once. */
export function listSystemBackups(runbooks: readonly Runbook[], marks: readonly RestoreTestMark[]): SystemBackup[] {
  const ids = new Set(runbooks.map(({ front }) => front.id));
  const own = marks.filter(({ runbook }) => runbook !== null && ids.has(runbook));
  const all = runbooks.flatMap(({ front, checks, system, path }) =>
    checks.flatMap(({ id, block }) => {
      if (block.kind !== 'backup') return [];
      const [name] =
        Object.entries(system?.definition.backups ?? {}).find(([one, backup]) => checkIdOfBackup(one, backup) === id) ??
        [];
      const filled = fillValues(block.at, defaultsOf(front));
      return [
        {
          runbook: front.id,
          check: id,
          title: name ?? block.title,
          at: block.at,
          isNeeded: block.severity === 'blocker',
          hasWalArchive: hasWalArchive(block.engine, block.wal),
          isRelevant: ({ evidence }: RestoreTestMark) => concernsSystem(evidence, block, { system }),
          locations: [filled, resolve(dirname(path), filled).replaceAll(sep, '/')],
        },
      ];
    }),
  );
  const distinct = [...Map.groupBy(all, ({ check, at }) => `${check} ${at}`).values()];
  return distinct.flatMap((same) => {
    if (same[0] === undefined) return [];
    const { locations, isRelevant, ...first } = same[0];
    const isOwn = ({ check, runbook, path }: RestoreTestMark): boolean =>
      check === null
        ? distinct.length === 1 || locations.some((at) => matchesLocation(path ?? '', at))
        : check === first.check && same.some((one) => one.runbook === runbook);
    const tests = own.filter(isOwn).filter(isRelevant);
    const isArchived = first.hasWalArchive || tests.some(({ evidence }) => factsOf(evidence).newest_s !== undefined);
    return [{ ...first, isNeeded: same.some(({ isNeeded }) => isNeeded), hasWalArchive: isArchived, marks: tests }];
  });
}

const matchesLocation = (path: string, at: string): boolean =>
  [path, posix.dirname(path)].includes(at.replace(/\/$/u, '')) || posix.matchesGlob(path, at);
