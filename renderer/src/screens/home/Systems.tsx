import type { SystemRow } from '../../../../electron/contract/home.ts';
import { DAY_MS, PROOF_LEVEL_NAMES } from '../../../../electron/contract/wording.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { ProofLevelMeter, Meter } from '../../components/Measures.tsx';
import { StatusWord, Flag } from '../../components/StatusLabels.tsx';
import { TableHead } from '../../components/Table.tsx';
import { READINESS_LABELS } from '../../components/texts.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { useNow } from '../../use-now.ts';
import { formatAgainstTarget, formatShortDay, systemName } from '../../wording.ts';
import { SYSTEMS } from './texts.ts';

function Backup({ backup, now }: { backup: SystemRow['backup']; now: number }) {
  if (backup === null) return <span className="t3">{SYSTEMS.notProven}</span>;
  return (
    <>
      <div className="row">
        <ProofLevelMeter level={backup.level} />
        <span>{backup.level === null ? SYSTEMS.notProven : PROOF_LEVEL_NAMES[backup.level]}</span>
      </div>
      <div className="sub wrap">
        {backup.at === null ? escapeInvisible(backup.summary) : SYSTEMS.checked(backup.at, now)}
      </div>
    </>
  );
}

function past(measured: number | null, target: number | null): boolean {
  return measured !== null && target !== null && measured > target;
}

function Figure({ label, measured, target }: { label: string; measured: number | null; target: number | null }) {
  const over = past(measured, target);
  return (
    <>
      <span className="t3">{label}</span>
      <Meter value={measured} target={target} />
      <span className={over ? 'tx c-red' : undefined}>{formatAgainstTarget(measured, target)}</span>
    </>
  );
}

function Drill({ drill, now }: { drill: SystemRow['last_drill']; now: number }) {
  if (drill === null) return <span className="t3">{SYSTEMS.noRecovery}</span>;
  const missed = past(drill.rto_s, drill.rto_target_s) || past(drill.rpo_s, drill.rpo_target_s);
  return (
    <>
      <div className="drill">
        <Figure label={SYSTEMS.rto} measured={drill.rto_s} target={drill.rto_target_s} />
        <Figure label={SYSTEMS.rpo} measured={drill.rpo_s} target={drill.rpo_target_s} />
      </div>
      <div className="sub wrap">{SYSTEMS.recovery(drill, missed, now)}</div>
    </>
  );
}

function Due({ due, now }: { due: SystemRow['next_due']; now: number }) {
  if (due === null) return <span className="t3">{SYSTEMS.nothingDue}</span>;
  const days = Math.max(0, Math.round((Date.parse(due.at) - now) / DAY_MS));
  return due.overdue_days > 0 ? (
    <>
      <Flag tone="amber">{SYSTEMS.late(due.overdue_days)}</Flag>
      <div className="sub wrap">{escapeInvisible(due.title)}</div>
    </>
  ) : (
    <>
      <div>{formatShortDay(due.at, now)}</div>
      <div className="sub wrap">{SYSTEMS.dueIn(due.title, days)}</div>
    </>
  );
}

export function Systems({ label, systems }: { label: string; systems: readonly SystemRow[] }) {
  const now = useNow();
  return (
    <section className="card scroll-x" aria-label={label}>
      <table className="table sys">
        <colgroup>
          <col className="w-sys" />
          <col />
          <col className="w-backup" />
          <col className="w-drill" />
          <col className="w-due" />
        </colgroup>
        <TableHead columns={SYSTEMS.columns} />
        <tbody>
          {systems.map((row) => {
            const runbook = row.runbooks[0];
            return (
              <tr key={row.system}>
                <td>
                  <ScreenLink
                    className="name"
                    to={runbook === undefined ? { screen: 'runbooks' } : { screen: 'readiness', id: runbook }}
                  >
                    {escapeInvisible(systemName(row.system))}
                  </ScreenLink>
                  <div className="sub">{SYSTEMS.runbooks(row.runbooks.length)}</div>
                </td>
                <td>
                  <StatusWord state={READINESS_LABELS[row.state]} />
                  <div className="why">{escapeInvisible(row.why)}</div>
                </td>
                <td>
                  <Backup backup={row.backup} now={now} />
                  {row.key !== null && (
                    <ScreenLink className="sub wrap block" to={{ screen: 'escrow', id: null }}>
                      {SYSTEMS.key(row.key.at, now)}
                    </ScreenLink>
                  )}
                </td>
                <td>
                  <Drill drill={row.last_drill} now={now} />
                </td>
                <td>
                  <Due due={row.next_due} now={now} />
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}
