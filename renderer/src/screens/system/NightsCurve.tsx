/** Charts one backup metric over time and shows its latest change. It needs at least two data points. */
import type { BackupHistory } from '../../../../electron/contract/system-view.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { NIGHTS } from './texts.ts';

interface NightsCurveProps {
  title: string;
  backup: BackupHistory;
  amountOf(night: BackupHistory['nights'][number]): number | null;
  format(amount: number): string;
}

export function NightsCurve({ title, backup, amountOf, format }: NightsCurveProps) {
  const now = useNow();
  const points = backup.nights.flatMap((night, index) => {
    const amount = amountOf(night);
    return amount === null ? [] : [{ amount, x: index + 0.5, day: formatShortDay(night.day, now), state: night.state }];
  });
  const top = Math.max(0, ...points.map(({ amount }) => amount));
  const [before, last] = points.slice(-2);
  if (before === undefined || last === undefined || top === 0) return null;
  const line = points.map(({ x, amount }) => `${x},${(10 - (amount / top) * 9).toFixed(2)}`);
  const isLoss = last.state === 'failed' && last.amount < before.amount * 0.99;
  const spoken = points.map(({ day, amount }) => `${day}: ${format(amount)}`);
  return (
    <div className="backup-row chart">
      <div className="cut">
        <b>{title}</b>
        <div className="s12 t3 cut">{NIGHTS.ofBackup(backup.title)}</div>
      </div>
      <div>
        <div className={isLoss ? 'med loss' : 'med'}>{NIGHTS.change(before.amount, last.amount, last.day)}</div>
        <div className="s12 t3">{NIGHTS.fromTo(format(before.amount), format(last.amount))}</div>
      </div>
      <svg viewBox={`0 0 ${backup.nights.length} 10`} preserveAspectRatio="none" role="img">
        <title>{NIGHTS.curve(title, spoken)}</title>
        <polygon points={`${points[0]?.x ?? 0},10 ${line.join(' ')} ${last.x},10`} />
        <polyline points={line.join(' ')} />
        {isLoss && <polyline className="loss" points={line.slice(-2).join(' ')} />}
      </svg>
    </div>
  );
}
