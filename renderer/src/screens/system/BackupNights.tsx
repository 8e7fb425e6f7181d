/**
 * Shows the last 30 days of test results for each backup of a system, and charts the largest backup's rows and size on
 * the same axis.
 */
import { NightlyRunState, type BackupHistory } from '../../../../electron/contract/system-view.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { NIGHTS, verifiedBackupLabel } from './texts.ts';

/** Returns the restore test ID for a backup whose latest test failed, or null if there is none. */
export function lastFailedTest(backups: readonly BackupHistory[]): string | null {
  const lastTests = backups.map(({ nights }) => nights.findLast(({ state }) => state !== 'untried'));
  return lastTests.find((night) => night?.state === 'failed' && night.proof !== null)?.proof ?? null;
}

function Backup({ backup, allowed_s }: { backup: BackupHistory; allowed_s: number | null }) {
  const { go } = useNavigation();
  const now = useNow();
  const { title, at, nights, proven_copy_at } = backup;
  const newest = nights.findLast(({ state }) => state === 'proven')?.proof ?? null;
  const word = (
    <StatusWord state={verifiedBackupLabel(proven_copy_at, backup.has_wal_archive === true ? null : allowed_s, now)} />
  );
  return (
    <div className="backup-row">
      <b className="cut" title={`${title}: ${at}`}>
        {title}
      </b>
      {newest === null ? word : <ScreenLink to={{ screen: 'proof', id: newest }}>{word}</ScreenLink>}
      <div className="nights" role="img" aria-label={NIGHTS.count(nights)}>
        {nights.map(({ day, state, summary, proof }) => (
          <i
            key={day}
            className={`night ${state}${proof === null ? '' : ' opens'}`}
            title={NIGHTS.night(formatShortDay(day, now), state, summary)}
            onClick={() => proof !== null && go({ screen: 'proof', id: proof })}
          />
        ))}
      </div>
    </div>
  );
}

type NightlyRun = BackupHistory['nights'][number];

const rowsOf = ({ rows }: NightlyRun): number | null => rows?.count ?? null;
const sizeOf = ({ size }: NightlyRun): number | null => size;

function findLargest(backups: readonly BackupHistory[], amountOf: (night: NightlyRun) => number | null) {
  const top = ({ nights }: BackupHistory): number => Math.max(0, ...nights.map((night) => amountOf(night) ?? 0));
  return backups.toSorted((a, b) => top(b) - top(a))[0];
}

function Rows({ backups }: { backups: readonly BackupHistory[] }) {
  const backup = findLargest(backups, rowsOf);
  const item = backup?.nights.findLast(({ rows }) => rows !== null)?.rows?.item;
  if (backup === undefined || item === undefined) return null;
  const format = (count: number): string => count.toLocaleString('en-US');
  return <NightsCurve title={NIGHTS.rows(item)} backup={backup} amountOf={rowsOf} format={format} />;
}

/** @param allowed_s The RPO in seconds. */
export function BackupNights({ backups, allowed_s }: { backups: readonly BackupHistory[]; allowed_s: number | null }) {
  const now = useNow();
  const largest = findLargest(backups, sizeOf);
  if (largest === undefined)
    return (
      <section className="card row no-backups" aria-label={NIGHTS.label}>
        <p className="t2 grow">{NIGHTS.none}</p>
        <Button to={{ screen: 'prove' }}>{NIGHTS.prove}</Button>
      </section>
    );
  return (
    <section className="card" aria-label={NIGHTS.label}>
      <div className="backup-row head">
        <span className="label">{NIGHTS.backup}</span>
        <span className="label">{NIGHTS.newest}</span>
        <div className="row wrap">
          <span className="label grow">{NIGHTS.lastNights(largest.nights.length)}</span>
          <span className="legend">
            {NightlyRunState.options.map((state) => (
              <span key={state}>
                <i className={`night ${state}`} />
                {NIGHTS.states[state]}
              </span>
            ))}
          </span>
        </div>
      </div>
      {backups.map((backup) => (
        <Backup key={`${backup.runbook} ${backup.check}`} backup={backup} allowed_s={allowed_s} />
      ))}
      <Rows backups={backups} />
      <NightsCurve title={NIGHTS.size} backup={largest} amountOf={sizeOf} format={formatBytes} />
      <div className="backup-row days s12 t3" aria-hidden="true">
        <div className="nights">
          {largest.nights.map(({ day }, night) => (
            <span key={day}>{night % 7 === 0 && night < 28 && formatShortDay(day, now)}</span>
          ))}
          <span className="today">{NIGHTS.today}</span>
        </div>
      </div>
    </section>
  );
}

interface NightsCurveProps {
  title: string;
  backup: BackupHistory;
  amountOf(night: BackupHistory['nights'][number]): number | null;
  format(amount: number): string;
}

/** Charts one backup metric over time and shows its latest change. It needs at least two data points. */
function NightsCurve({ title, backup, amountOf, format }: NightsCurveProps) {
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
