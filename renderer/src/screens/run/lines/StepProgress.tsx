import { useEffect, useState } from 'react';
import type { StepView } from '../../../../../electron/contract/run.ts';
import { formatDuration } from '../../../../../electron/contract/wording.ts';
import { Meter } from '../../../components/Measures.tsx';
import { STEP } from '../texts.ts';
import { useOutput } from '../use-run.ts';
import { countRows, type Progress, readProgress } from './progress.ts';

const TAIL_LENGTH = 2048;

function usePrintedProgress(run: string, { id, attempts, output }: StepView): Progress | null {
  const source = useOutput(run, id, attempts, output?.size ?? 0);
  const [progress, setProgress] = useState<Progress | null>(null);
  useEffect(() => {
    const decoder = new TextDecoder();
    let tail = '';
    return source.follow((bytes) => {
      tail = (tail + decoder.decode(bytes.subarray(-TAIL_LENGTH))).slice(-TAIL_LENGTH);
      setProgress(readProgress(tail));
    });
  }, [source]);
  return progress;
}

/** Of one attempt of a running step. Where nobody knows how far it is, there is no bar. */
export function StepProgress({ run, step }: { run: string; step: StepView }) {
  const printed = usePrintedProgress(run, step);
  const progress = step.rows === undefined ? printed : countRows(step.rows);
  if (progress === null) return step.budget_s === null ? null : STEP.budget(formatDuration(step.budget_s));
  return (
    <span className="step-progress">
      {progress.words}
      <Meter value={progress.done} target={progress.total} tone="blue" />
    </span>
  );
}
