/** Selects the one restore point of all systems, on the timeline or as a typed time. */
import { useEffect, useEffectEvent, useMemo, useRef, useState } from 'react';
import {
  listRestorePoints,
  PointStatus,
  type RestorePoint,
  type RestoreTimeline,
  type RestoreWarning,
  snapToRestorePoint,
  findCompletePoint,
} from '../../../../../electron/contract/restore-timeline.ts';
import { SAME_JOB_MS } from '../../../../../electron/contract/suspicion.ts';
import { Button } from '../../../components/Buttons.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { readTimeField, type TimeReading } from '../../../components/time-field.ts';
import { filled } from '../start-draft.ts';
import { DelayedField } from '../target/DelayedField.tsx';
import type { PreparedPlan } from '../use-recovery-plan.ts';
import { FailedTests, PointWarnings, Signs } from './SelectionNotes.tsx';
import { POINT_LOOKS, TIMELINE, TYPED_TIME } from './texts.ts';
import { withSelection } from './timeline-layout.ts';
import { Timeline } from './Timeline.tsx';
import './timeline.css';

interface TimeFieldProps {
  timeline: RestoreTimeline;
  onSelect(at: string): void;
  onInvalid(isInvalid: boolean): void;
}

function TimeField({ timeline, onSelect, onInvalid }: TimeFieldProps) {
  const [entry, setEntry] = useState<TimeReading['notes'] & { text: string }>({ text: '', problem: null });
  const apply = (text: string): void => {
    const { at, notes } = readTimeField(text, Date.now());
    // The headline and the timeline show an accepted time, so the field cannot contradict a later selection.
    setEntry({ ...notes, text: at === null ? text : '' });
    onInvalid(notes.problem !== null);
    if (at !== null) onSelect(snapToRestorePoint(timeline, at));
  };
  const hasWal = timeline.systems.some(({ tracks }) => tracks.some(({ wal }) => wal !== null));
  return (
    <div className="typed-time">
      <DelayedField
        {...TYPED_TIME.field}
        autoFocus
        hint={entry.hint === undefined ? TYPED_TIME.hint(hasWal) : TYPED_TIME.entered(entry.hint)}
        value={entry.text}
        problem={entry.problem}
        onChange={apply}
      />
    </div>
  );
}

interface RestorePointCardProps {
  plan: PreparedPlan;
  lost: number | null;
  by: string;
  onSelect(at: string | null): void;
  /** Reports whether the field holds a time that was rejected. */
  onInvalid(isInvalid: boolean): void;
}

/** A restore test can correct the time of a backup. The selection then stays with that backup. */
function useFollowPoint(listed: readonly RestorePoint[], point: string | null, onSelect: (at: string) => void): void {
  const before = useRef(listed);
  const follow = useEffectEvent((now: readonly RestorePoint[]) => {
    const distance = ({ at }: RestorePoint): number => Math.abs(Date.parse(at) - Date.parse(point ?? ''));
    const [nearest] = now.filter((one) => distance(one) < SAME_JOB_MS).toSorted((a, b) => distance(a) - distance(b));
    if (nearest !== undefined && nearest.at !== point && before.current.some(({ at }) => at === point))
      onSelect(nearest.at);
    before.current = now;
  });
  useEffect(() => follow(listed), [listed]);
}

/** The card for the backups says why one could not be listed. */
function isShownWithBackups({ code, system }: RestoreWarning, { outlook }: PreparedPlan): boolean {
  const slots = outlook.systems.find((one) => one.system === system)?.run?.copies ?? [];
  const empty = slots.filter(({ copies }) => copies.length === 0);
  return code === 'unlisted' && empty.length > 0 && empty.every(({ found }) => found === 'unknown');
}

export function RestorePointCard({ plan, lost, by, onSelect, onInvalid }: RestorePointCardProps) {
  const { timeline, restore, point, proposed, outlook } = plan;
  const listed = useMemo(() => (timeline === null ? [] : listRestorePoints(timeline)), [timeline]);
  useFollowPoint(listed, point, onSelect);
  const complete = useMemo(
    () => (timeline === null || point === null ? null : findCompletePoint(timeline, point)),
    [timeline, point],
  );
  const [isTyping, setTyping] = useState(false);
  if (timeline === null || restore === null || timeline.systems.every(({ tracks }) => tracks.length === 0)) return null;
  const warnings = restore.warnings.filter((warning) => !isShownWithBackups(warning, plan));
  if (point === null && warnings.length + timeline.signs.length === 0) return null;
  const points = withSelection(listed, restore);
  const statuses = new Set(points.flatMap(({ systems }) => systems.map(({ status }) => status)));
  const systems = timeline.systems.map(
    ({ system }) => outlook.systems.find((one) => one.system === system) ?? { system, after: [], assumed_up: [] },
  );
  return (
    <section className="card point-card" aria-label={TIMELINE.title}>
      <header>
        <h2>{TIMELINE.title}</h2>
        {point !== null && !isTyping && (
          <Button look="quiet" onPress={() => setTyping(true)}>
            {TYPED_TIME.open}
          </Button>
        )}
        {complete !== null && <Button onPress={() => onSelect(complete)}>{TIMELINE.selectComplete}</Button>}
        {point !== proposed && (
          <Button look="quiet" onPress={() => onSelect(null)}>
            {TIMELINE.backToProposed}
          </Button>
        )}
        <div className="end legend">
          {PointStatus.options.toReversed().map((status) => {
            const { word, ...look } = POINT_LOOKS[status];
            return (
              statuses.has(status) && (
                <span key={status}>
                  <Glyph {...look} size={12} />
                  {word}
                </span>
              )
            );
          })}
        </div>
      </header>
      {isTyping && <TimeField timeline={timeline} onSelect={onSelect} onInvalid={onInvalid} />}
      {point !== null && (
        <Timeline
          points={points}
          systems={systems}
          lost={lost}
          onSelect={onSelect}
          selected={restore.at}
          lastClean={timeline.signs.length > 0 ? timeline.last_clean : null}
          outage={filled(plan.outage) ?? null}
        />
      )}
      <Signs signs={timeline.signs} />
      <FailedTests timeline={timeline} at={restore.at} />
      <PointWarnings plan={plan} warnings={warnings} by={by} />
    </section>
  );
}
