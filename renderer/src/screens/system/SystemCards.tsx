/** Cards for a system's rehearsals, recovery time, keys and disk space. */
import type { ReactNode } from 'react';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { Button } from '../../components/Buttons.tsx';
import { useNow } from '../../use-now.ts';
import { CARDS, DISK_SPACE, PLAN_ONLY } from './texts.ts';
import { isLinkTooSlow } from '../../../../electron/contract/transfer-forecast.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import {
  describeLastRehearsal,
  describeNextRehearsal,
  type PlanOnly,
} from '../../../../electron/contract/plan-only.ts';
import { Card } from '../../components/Card.tsx';
import { formatShortDay } from '../../wording.ts';

export function SmallCard({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section className="card" aria-label={title}>
      <h2 className="label">{title}</h2>
      {children}
    </section>
  );
}

export function RecoveryTimeCard({ row }: Pick<SystemView, 'row'>) {
  const now = useNow();
  const { transfer } = row;
  return (
    <SmallCard title={CARDS.targets}>
      <dl className="targets">
        <dt>{CARDS.rto}</dt>
        <dd>{CARDS.target(row.rto_s)}</dd>
        <dt>{CARDS.rpo}</dt>
        <dd>{CARDS.target(row.rpo_s)}</dd>
      </dl>
      <p>{CARDS.measured(row.recovery_time)}</p>
      {row.standby !== undefined && <p>{CARDS.standby(row.standby, now)}</p>}
      {transfer !== undefined && row.recovery_time?.is_failover !== true && (
        <p className={isLinkTooSlow(transfer) ? 'tx c-red' : undefined}>{CARDS.transfer(transfer)}</p>
      )}
      {row.plan_only === undefined && <p>{CARDS.lastTried(row, now)}</p>}
    </SmallCard>
  );
}

export function RehearsalsCard({ plan }: { plan: PlanOnly }) {
  const now = useNow();
  const formatDay = (at: string): string => formatShortDay(at, now);
  const run = plan.last_rehearsal?.run;
  const report = run !== undefined && (
    <Button look="quiet" to={{ screen: 'report', run }}>
      {PLAN_ONLY.report}
    </Button>
  );
  return (
    <Card title={PLAN_ONLY.title} action={report}>
      <div className="body stack tight">
        <p className="med">{describeNextRehearsal(plan, formatDay)}</p>
        <p className="t2">{describeLastRehearsal(plan, formatDay)}</p>
      </div>
    </Card>
  );
}

export function KeysCard({ view: { keys, row } }: { view: SystemView }) {
  const now = useNow();
  const escrow = keys.find((key) => key.escrow !== null)?.escrow ?? null;
  return (
    <SmallCard title={CARDS.keys}>
      {keys.length === 0 && <p>{CARDS.noKey}</p>}
      <ul className="short-list" tabIndex={keys.length > 0 ? 0 : undefined}>
        {keys.map(({ title, sources }, index) => (
          <li key={index}>
            <b className="med">{title}</b>
            <p>{CARDS.sources(sources)}</p>
          </li>
        ))}
      </ul>
      {row.key !== null && <p>{CARDS.keyProven(row.key.at, now)}</p>}
      {escrow !== null && (
        <div className="row">
          <Button to={{ screen: 'escrow', id: escrow }}>{CARDS.openKeys}</Button>
        </div>
      )}
    </SmallCard>
  );
}

export function DiskSpaceCard({ view }: { view: SystemView }) {
  const disk = view.row.disk_space;
  const server = view.sandbox_server;
  if (disk === undefined) return null;
  return (
    <SmallCard title={DISK_SPACE.title}>
      <dl className="targets">
        {view.storage === undefined && (
          <>
            <dt>{DISK_SPACE.target}</dt>
            <dd>{formatBytes(disk.target_bytes)}</dd>
          </>
        )}
        <dt>{DISK_SPACE.recovery}</dt>
        <dd>{formatBytes(disk.recovery_bytes)}</dd>
        {server == null && (
          <>
            <dt>{DISK_SPACE.rehearsal}</dt>
            <dd>{formatBytes(disk.rehearsal_bytes)}</dd>
          </>
        )}
      </dl>
      {disk.is_lower_bound && <p>{DISK_SPACE.lowerBound}</p>}
      {!disk.fits_recovery && <p className="tx c-red">{DISK_SPACE.tooLarge('recovery')}</p>}
      {server === null && !disk.fits_rehearsal && <p>{DISK_SPACE.tooLarge('rehearsal')}</p>}
    </SmallCard>
  );
}
