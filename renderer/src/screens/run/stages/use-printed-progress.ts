/** Follows the output of steps for the progress that they report. */
import { useEffect, useState } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { secondsLeftIn } from '../../../../../electron/contract/transfer-progress.ts';
import { useEngine } from '../../../engine-context.ts';
import { followOutput } from '../follow-output.ts';
import { isWorking, withTransferEnd } from './stage-steps.ts';
import { type Progress, readProgress } from './progress.ts';

const TAIL_LENGTH = 2048;

/** Returns the progress of each step's current attempt, in the order of the steps. */
export function usePrintedProgress(run: string, steps: readonly StepView[]): (Progress | null)[] {
  const { client } = useEngine();
  const [known, setKnown] = useState<Record<string, Progress | null>>({});
  const keys = steps.map(({ id, attempts }) => `${id} ${attempts} ${run}`);
  const followed = keys.join('\n');
  useEffect(() => {
    const stops = (followed.match(/.+/gu) ?? []).map((key) => {
      const [step = ''] = key.split(' ');
      const decoder = new TextDecoder();
      let tail = '';
      return followOutput(client, run, step).follow((bytes) => {
        tail = (tail + decoder.decode(bytes.subarray(-TAIL_LENGTH))).slice(-TAIL_LENGTH);
        const progress = readProgress(tail);
        setKnown((all) => (all[key]?.words === progress?.words ? all : { ...all, [key]: progress }));
      });
    });
    return () => stops.forEach((stop) => stop());
  }, [client, run, followed]);
  return keys.map((key) => known[key] ?? null);
}

/** Of parallel transfers, the one that ends last says the most about the run. */
export function useSlowestProgress(view: RunView): Progress | undefined {
  const all = usePrintedProgress(view.id, view.steps.filter(isWorking)).filter((one) => one !== null);
  return all.toSorted((a, b) => (secondsLeftIn(b.words) ?? 0) - (secondsLeftIn(a.words) ?? 0))[0];
}

/** Returns the view with forecasts that count the time left of the running transfers. */
export function useTransferForecast(view: RunView, now: number): RunView {
  const steps = view.steps.filter((step) => isWorking(step) && step.rows !== undefined);
  const printed = usePrintedProgress(view.id, steps);
  return steps.reduce((expected, { id }, index) => {
    const left = secondsLeftIn(printed[index]?.words ?? '');
    return left === null ? expected : withTransferEnd(expected, id, now + left * 1000, now);
  }, view);
}
