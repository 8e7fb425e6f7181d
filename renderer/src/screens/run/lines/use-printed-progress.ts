/** Follows a step's output for the progress that it reports. */
import { useEffect, useState } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { secondsLeftIn } from '../../../../../electron/contract/transfer-progress.ts';
import { useOutput } from '../use-run.ts';
import { isWorking, withTransferEnd } from './line-steps.ts';
import { type Progress, readProgress } from './progress.ts';

const TAIL_LENGTH = 2048;

export function usePrintedProgress(run: string, step: StepView | undefined): Progress | null {
  const source = useOutput(run, step?.id ?? '', step?.attempts ?? 0, step?.output?.size ?? 0);
  const [last, setLast] = useState<{ source: unknown; progress: Progress | null }>();
  const hasStep = step !== undefined;
  useEffect(() => {
    if (!hasStep) return undefined;
    const decoder = new TextDecoder();
    let tail = '';
    return source.follow((bytes) => {
      tail = (tail + decoder.decode(bytes.subarray(-TAIL_LENGTH))).slice(-TAIL_LENGTH);
      setLast({ source, progress: readProgress(tail) });
    });
  }, [source, hasStep]);
  return last?.source === source ? last.progress : null;
}

/** Returns the view with forecasts that count the time left of a running image transfer. */
export function useTransferForecast(view: RunView, now: number): RunView {
  const loading = view.steps.find(
    (step) => isWorking(step) && (step.verb === 'load-images' || step.verb === 'load-database-images'),
  );
  const left = secondsLeftIn(usePrintedProgress(view.id, loading)?.words ?? '');
  return loading === undefined || left === null ? view : withTransferEnd(view, loading.id, now + left * 1000, now);
}
