/** Follows a step's output, and returns the progress that it last reported. */
import { useEffect, useState } from 'react';
import type { StepView } from '../../../../../electron/contract/run.ts';
import { useOutput } from '../use-run.ts';
import { type Progress, readProgress } from './progress.ts';

const TAIL_LENGTH = 2048;

export function usePrintedProgress(run: string, { id, attempts, output }: StepView): Progress | null {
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
