import { useEffect, useState } from 'react';
import { DEMO_OPERATOR } from '../../../../electron/contract/demo.ts';
import { useNavigation } from '../../app/navigation.ts';
import { useCall } from '../../engine-context.ts';

/** Starts the run of a demo, and opens it. */
export function useDemoStart(id: string, params: Readonly<Record<string, string>> = {}) {
  const { go } = useNavigation();
  const [run, setRun] = useState<string | null>(null);
  const start = useCall('run.start', { id, mode: 'rehearsal', params, operator: DEMO_OPERATOR.id }, (started) =>
    setRun(started.run),
  );
  // Navigate from an effect, so that a user who has already left this page is not redirected.
  useEffect(() => {
    if (run !== null) go({ screen: 'run', run });
  }, [go, run]);
  return { ...start, isStarting: start.busy || run !== null };
}
