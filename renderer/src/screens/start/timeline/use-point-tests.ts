/** Tests the backups of the selected restore point, one at a time, while the form is being filled in. */
import { useEffect, useEffectEvent, useState } from 'react';
import { type ErrorEnvelope, toEnvelope } from '../../../../../electron/contract/errors.ts';
import type { RestorePointToTest } from '../../../../../electron/contract/restore-timeline.ts';
import {
  findNextTest,
  keyOfRestorePoint,
  listUntested,
} from '../../../../../electron/contract/timeline/test-points.ts';
import { useEngine } from '../../../engine-context.ts';
import type { PreparedPlan } from '../use-recovery-plan.ts';

interface PointTests {
  current: RestorePointToTest | undefined;
  isOffered: boolean;
  error: ErrorEnvelope | null;
  toggle(): void;
}

/** The default of a live recovery is tested unasked. If it fails, the default moves, and the tests follow it. */
export function usePointTests(
  { mode, timeline, point, followsProposal, reload }: PreparedPlan,
  by: string,
): PointTests {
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
