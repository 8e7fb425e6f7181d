import { VerificationLevel } from '../../../../electron/contract/vocabulary.ts';
import { LevelList } from '../readiness/BackupLadder.tsx';
import type { LadderLevel } from '../readiness/ladder.ts';
import { BACKUP } from '../readiness/texts.ts';
import { LEVEL_TASKS } from '../../../../electron/contract/restore-test.ts';

/** Returns the levels before a test. Only the existence of the backup is verified at this point. */
export function pendingLevels(seen: string): LadderLevel[] {
  return VerificationLevel.options.map((level) => {
    if (level === 'seen') return { level, state: 'proven', detail: seen };
    return { level, state: 'open', detail: LEVEL_TASKS[level] };
  });
}

export function Levels({ title, levels }: { title: string; levels: readonly LadderLevel[] }) {
  return (
    <section className="card ladder-card" aria-label={title}>
      <header>
        <h2 className="cut nw">{title}</h2>
        <span className="end s12 t2 nw">{BACKUP.hint}</span>
      </header>
      <LevelList levels={levels} />
    </section>
  );
}
