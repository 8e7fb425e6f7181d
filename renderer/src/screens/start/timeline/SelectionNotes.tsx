/** Explains the timeline: the signs of tampering, the failed tests, and the warnings about the selected restore point. */
import { useState, useEffect, useEffectEvent } from 'react';
import {
  PointStatus,
  type RestoreTimeline,
  type RestoreWarning,
  type RestorePointToTest,
} from '../../../../../electron/contract/restore-timeline.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { Flag } from '../../../components/StatusLabels.tsx';
import { systemName } from '../../../wording.ts';
import { NOTES, POINT_LOOKS } from './texts.ts';
import {
  describeFailedTests,
  findNextTest,
  keyOfRestorePoint,
  listUntested,
} from '../../../../../electron/contract/timeline/test-points.ts';
import type { PreparedPlan } from '../use-recovery-plan.ts';
import { type ErrorEnvelope, toEnvelope } from '../../../../../electron/contract/errors.ts';
import { useEngine } from '../../../engine-context.ts';

const FEW = 3;

/** A warning about a backup has the same mark as on the timeline. */
function lookOf(code: RestoreWarning['code']) {
  const status = PointStatus.safeParse(code).data;
  return status === undefined
    ? { tone: 'amber' as const }
    : { tone: POINT_LOOKS[status].tone, shape: POINT_LOOKS[status].shape };
}

function useFew<T>(items: readonly T[]) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll || items.length === FEW + 1 ? items : items.slice(0, FEW);
  const more = shown.length < items.length && (
    <button type="button" className="plain link" onClick={() => setShowsAll(true)}>
      {NOTES.more(items.length - shown.length)}
    </button>
  );
  return { shown, more };
}

export function Signs({ signs }: Pick<RestoreTimeline, 'signs'>) {
  const { shown, more } = useFew(signs);
  const [first] = signs;
  return first === undefined ? null : (
    <div className="point-notes">
      <Flag tone="amber">{NOTES.firstSign(first.first_sign_at)}</Flag>
      <div>
        <p>
          {shown.map(({ system, backup, first_sign_at, text }) => (
            <span key={`${system} ${backup} ${first_sign_at}`}>
              <b className="med t1">{systemName(system)}:</b> {text}{' '}
            </span>
          ))}
          {more}
        </p>
        <p className="s12 t3">{NOTES.basis}</p>
      </div>
    </div>
  );
}

/** Says why later restore points, or other copies of this one, are not used. */
export function FailedTests({ timeline, at }: { timeline: RestoreTimeline; at: string }) {
  const { shown, more } = useFew(describeFailedTests(timeline, at));
  return shown.length === 0 ? null : (
    <div className="point-notes">
      <b className="med t1">{NOTES.failed}</b>
      <div className="stack">
        {shown.map((text) => (
          <p key={text} className="point-warning anywhere">
            <Glyph {...lookOf('failed')} />
            {text}
          </p>
        ))}
        {more}
      </div>
    </div>
  );
}

interface WarningsProps {
  plan: PreparedPlan;
  warnings: readonly RestoreWarning[];
  by: string;
}

export function PointWarnings({ plan, warnings, by }: WarningsProps) {
  const { shown, more } = useFew(warnings);
  const test = usePointTests(plan, by);
  if (shown.length === 0 && !test.isOffered && test.error === null) return null;
  return (
    <div className="point-notes">
      <b className="med t1">{NOTES.selected}</b>
      <div className="row">
        <div className="grow stack" role="status">
          {shown.map(({ code, text }) => (
            <p key={text} className="point-warning">
              <Glyph {...lookOf(code)} />
              {text}
            </p>
          ))}
          {more}
          {test.current !== undefined && <p className="anywhere">{NOTES.testing(test.current.copy)}</p>}
          <ErrorMessage error={test.error} />
        </div>
        {test.isOffered && (
          <Button onPress={test.toggle}>{test.current === undefined ? NOTES.test : NOTES.stop}</Button>
        )}
      </div>
    </div>
  );
}

interface PointTests {
  current: RestorePointToTest | undefined;
  isOffered: boolean;
  error: ErrorEnvelope | null;
  toggle(): void;
}

/**
 * Tests the backups of the selected restore point, one at a time, while the form is being filled in. The default of a
 * live recovery is tested unasked. If it fails, the default moves, and the tests follow it.
 */
function usePointTests({ mode, timeline, point, followsProposal, reload }: PreparedPlan, by: string): PointTests {
  const { client } = useEngine();
  const [tried, setTried] = useState<readonly string[]>([]);
  const [error, setError] = useState<ErrorEnvelope | null>(null);
  const [choice, setChoice] = useState<{ subject: string | null; isOn: boolean }>();
  const subject = followsProposal ? null : point;
  const isOn = choice?.subject === subject ? choice.isOn : followsProposal && mode === 'live';
  const current = isOn && timeline !== null ? findNextTest(timeline, point, tried) : undefined;
  const start = useEffectEvent((key: string) => {
    if (current === undefined) return undefined;
    let isWanted = true;
    void client
      .call('run.prove-copy', { ...current, by })
      .catch((thrown: unknown) => isWanted && setError(toEnvelope(thrown)))
      .finally(() => {
        if (isWanted) setTried((keys) => [...keys, key]);
        reload();
      });
    // A test that outlived the form would compete with the recovery for the backup store.
    return () => {
      isWanted = false;
      void client.call('run.prove-copy.stop', current).catch(() => undefined);
    };
  });
  const currentKey = current && keyOfRestorePoint(current);
  useEffect(() => (currentKey === undefined ? undefined : start(currentKey)), [currentKey]);
  return {
    current,
    error,
    isOffered: timeline !== null && listUntested(timeline, point).length > 0,
    toggle() {
      setChoice({ subject, isOn: current === undefined });
      setTried([]);
      setError(null);
    },
  };
}
