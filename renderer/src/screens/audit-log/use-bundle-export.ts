import { useState } from 'react';
import type { ErrorEnvelope } from '../../../../electron/contract/errors.ts';
import { useAction, useEngine } from '../../engine-context.ts';
import { RUNS } from './texts.ts';

export interface BundleExport {
  done: { path: string; sha256: string } | null;
  error: ErrorEnvelope | null;
  busy: boolean;
  write(run: string): Promise<boolean>;
}

/** Prompts for a path and writes a run's signed evidence bundle to it. */
export function useBundleExport(): BundleExport {
  const { client, dialogs } = useEngine();
  const [done, setDone] = useState<BundleExport['done']>(null);
  const action = useAction(async (run: string) => {
    const path = await dialogs.chooseSave({
      title: RUNS.saveEvidenceBundle,
      name: `blackstart-${run.slice(0, 13)}.zip`,
      kinds: RUNS.bundleKinds,
    });
    if (path !== null) setDone(await client.call('record.export', { run, path }));
  });
  return { done, error: action.error, busy: action.busy, write: action.run };
}
