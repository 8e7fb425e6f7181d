/**
 * Refetches `run.prepare` on every change. The previous result stays visible so that the form keeps its position and
 * focus.
 */
import { useState } from 'react';
import type { ErrorEnvelope } from '../../../../electron/contract/errors.ts';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useQuery } from '../../engine-context.ts';
import type { ParamValues } from './param-values.ts';

export interface PreparedStart {
  /** The latest result for this runbook and mode, possibly for outdated parameters. Use it to render the form. */
  shown: MethodResult<'run.prepare'> | null;
  error: ErrorEnvelope | null;
  reload(): void;
}

export function usePreparedStart(runbook: string | null, mode: Mode, params: ParamValues): PreparedStart {
  const asked = useQuery('run.prepare', runbook === null ? null : { id: runbook, mode, params });
  const form = `${runbook ?? ''} ${mode}`;
  const [kept, setKept] = useState<{ form: string; result: MethodResult<'run.prepare'> } | null>(null);
  if (asked.result !== null && (kept?.result !== asked.result || kept.form !== form))
    setKept({ form, result: asked.result });
  return {
    shown: asked.result ?? (kept?.form === form ? kept.result : null),
    error: asked.error,
    reload: asked.reload,
  };
}
