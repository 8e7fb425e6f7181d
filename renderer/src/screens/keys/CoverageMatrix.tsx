/** The matrix of key versions and backups, which shows whether the recovery keys decrypt the retained backups. */
import {
  type BackupSetView,
  type KeyAlarm,
  type RecoveryKeyView,
  type KeyVersionView,
  type CoverageCell,
  NOT_STATED,
} from '../../../../electron/contract/key-register.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { formatHourMinute, formatShortDay } from '../../wording.ts';
import { COVERAGE, coverageLabel, describeCoverage, spanOf, REMEDIES } from './texts.ts';

function Cell({ cell }: { cell: CoverageCell }) {
  const now = useNow();
  const state = coverageLabel(cell);
  return (
    <td className={cell.state === 'none' ? 'na' : `c-${state.tone}`}>
      <StatusWord state={state} />
      <div>{describeCoverage(cell, now)}</div>
    </td>
  );
}

function VersionHead({ version, chosen, onChoose }: { version: KeyVersionView; chosen: boolean; onChoose(): void }) {
  const now = useNow();
  const until = COVERAGE.period(version.until, formatShortDay(version.since, now), now);
  return (
    <th scope="row">
      <button type="button" className="plain" aria-pressed={chosen} title={COVERAGE.showCustodians} onClick={onChoose}>
        <b>v{version.version}</b>
        {COVERAGE.version(version.state === 'retired', until)}
      </button>
    </th>
  );
}

/** A backup that no recovery key decrypts belongs to no version, so its row is shown above the versions. */
function Rotation({
  alarm,
  columns,
  title,
  keyId,
}: {
  alarm: KeyAlarm;
  columns: number;
  title: string;
  keyId: string;
}) {
  const tone = alarm.severity === 'bad' ? 'red' : 'amber';
  return (
    <tr>
      <th scope="row">
        <b>{COVERAGE.rotation(alarm.severity === 'bad')}</b>
        {title}
      </th>
      <td className={`c-${tone} wide`} colSpan={columns}>
        <div className="row">
          <Glyph shape={alarm.severity === 'bad' ? 'failed' : 'needs'} tone={tone} size={24} />
          <span className="grow semi">{alarm.words}</span>
          {alarm.severity === 'bad' && (
            <Button to={{ screen: 'make-escrow', key: keyId, as: 'rotate' }}>{REMEDIES.rotate}</Button>
          )}
        </div>
      </td>
    </tr>
  );
}

interface MatrixProps {
  view: RecoveryKeyView;
  chosen: number;
  onChoose(version: number): void;
  onSet(action: BackupSetAction, set: BackupSetView | null): void;
}

export type BackupSetAction = 'define' | 'remove';

/** Sets that only appear in past results have no definition to edit, but one can be added. */
function backupSetActions(sets: readonly BackupSetView[], act: MatrixProps['onSet']) {
  const own = sets.filter(({ definition }) => definition !== null);
  return [
    {
      id: 'new',
      label: COVERAGE.addBackupSet,
      letter: 'B',
      run: () => act('define', null),
    },
    ...own.map((set) => ({
      id: `change ${set.id}`,
      label: COVERAGE.changeSet(set.title),
      run: () => act('define', set),
    })),
    ...own.map((set) => ({
      id: `remove ${set.id}`,
      label: COVERAGE.removeSet(set.title),
      danger: true,
      run: () => act('remove', set),
    })),
  ];
}

export function CoverageMatrix({ view, chosen, onChoose, onSet }: MatrixProps) {
  const now = useNow();
  const newest = view.versions[0];
  const rotations = view.alarms.filter(({ kind }) => kind === 'silent-rotation');
  const titleOf = (set: string | null): string =>
    view.sets.find(({ id }) => id === set)?.title ?? COVERAGE.latestBackup;
  const columns = Math.max(1, view.sets.length);
  return (
    <section className="card scroll-x" aria-label={COVERAGE.title}>
      <header>
        <h2>{COVERAGE.title}</h2>
        {newest !== undefined && (
          <span className="t3 s12 cut">
            {[newest.algorithm, newest.purpose].filter((text) => text !== NOT_STATED).join(', ')}
          </span>
        )}
        <span className="end s12 t2 nw">{COVERAGE.asOf(formatHourMinute(now))}</span>
        <MoreMenu below label={COVERAGE.backupSets} items={backupSetActions(view.sets, onSet)} />
      </header>
      <table className="mx">
        <colgroup>
          <col className="mx-head" />
          {view.sets.map(({ id }) => (
            <col key={id} />
          ))}
          {view.sets.length === 0 && <col />}
        </colgroup>
        <thead>
          <tr>
            <th>
              <span className="sr">{COVERAGE.keyVersion}</span>
            </th>
            {view.sets.map((set) => (
              <th key={set.id} scope="col">
                <b>{set.title}</b>
                {set.oldest !== null && set.newest !== null && (
                  <span className="cut block" title={spanOf(set.oldest, set.newest)}>
                    {spanOf(set.oldest, set.newest)}
                  </span>
                )}
              </th>
            ))}
            {view.sets.length === 0 && (
              <th scope="col">
                <b>{COVERAGE.backups}</b>
                {COVERAGE.noSet}
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {rotations.map((alarm, index) => (
            <Rotation
              key={`${alarm.set ?? ''} ${index}`}
              alarm={alarm}
              columns={columns}
              title={titleOf(alarm.set)}
              keyId={view.key}
            />
          ))}
          {view.versions.map((version) => (
            <tr key={version.version}>
              <VersionHead
                version={version}
                chosen={version.version === chosen}
                onChoose={() => onChoose(version.version)}
              />
              {view.sets.length === 0 ? (
                version.kms !== null ? (
                  <td className="na wide">{COVERAGE.notTestable}</td>
                ) : (
                  <td className="na wide">
                    <div className="row">
                      <span className="grow">{COVERAGE.addSetHint}</span>
                      <Button onPress={() => onSet('define', null)}>{COVERAGE.addBackupSet}</Button>
                    </div>
                  </td>
                )
              ) : (
                view.sets.map((set) => {
                  const cell = view.matrix.find((one) => one.version === version.version && one.set === set.id);
                  return cell === undefined ? (
                    <td key={set.id} className="na">
                      {COVERAGE.notTested}
                    </td>
                  ) : (
                    <Cell key={set.id} cell={cell} />
                  );
                })
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
