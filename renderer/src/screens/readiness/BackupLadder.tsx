import { VERIFICATION_LEVEL_NAMES, formatBytes, formatUtcDateTime } from '../../../../electron/contract/wording.ts';
import type { CSSProperties } from 'react';
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import { Meter } from '../../components/Measures.tsx';
import { restoreRate, type RestoreRate } from './restore-rate.ts';
import { findBestVerified, verifiedLevel, ladderLevels, type LadderLevel } from './ladder.ts';
import './readiness.css';
import { BACKUP } from './texts.ts';
import { factsOf } from '../../../../electron/contract/backup-facts.ts';

const CLASS = { proven: 'on', counts: 'counts', failed: 'bad', open: 'open', running: 'active' } as const;

export function LevelList({ levels }: { levels: readonly LadderLevel[] }) {
  return (
    <ol className="rungs">
      {levels.map((one, index) => {
        const style: CSSProperties & Record<'--n', string> = { '--n': String(index) };
        return (
          <li key={one.level} style={style} className={CLASS[one.state]}>
            <b>{one.name ?? VERIFICATION_LEVEL_NAMES[one.level]}</b>
            <span className={`few-lines${one.state === 'failed' ? ' tx c-red' : ''}`} title={one.detail}>
              {one.detail}
            </span>
          </li>
        );
      })}
    </ol>
  );
}

function RestoreLine({ rate }: { rate: RestoreRate }) {
  const { measured, projected, verdict } = rate;
  return (
    <p className="restore-rate">
      <span>{measured}</span>
      <span className={verdict?.within === false ? 'tx c-red semi' : undefined}>
        {projected}
        {verdict === null ? '.' : `: ${verdict.words}.`}
      </span>
      <Meter value={rate.projectedSeconds} target={rate.targetSeconds} tone="green" />
    </p>
  );
}

/** @param rto The runbook's RTO as a duration string. */
export function BackupLadder({
  checks,
  selected,
  rto,
}: {
  checks: readonly CheckResult[];
  selected: CheckResult;
  rto: string | null;
}) {
  const check = selected.kind === 'backup' ? selected : findBestVerified(checks);
  if (check === undefined) return null;
  const { made_at: madeAt = null, size = null, path = null } = factsOf(check.evidence);
  const rate = restoreRate(check, rto);
  const facts = [
    size === null ? null : formatBytes(size),
    madeAt === null ? null : BACKUP.created(formatUtcDateTime(madeAt)),
    path,
  ].filter((fact) => fact !== null);
  return (
    <section className="card ladder-card" aria-label={BACKUP.label(check.title, verifiedLevel(check))}>
      <header>
        <h2>{check.title}</h2>
        <span className="t3 s12 cut">{facts.join(', ')}</span>
        <span className="end s12 t2 nw">{BACKUP.hint}</span>
      </header>
      <LevelList levels={ladderLevels(check)} />
      {rate !== null && <RestoreLine rate={rate} />}
    </section>
  );
}
