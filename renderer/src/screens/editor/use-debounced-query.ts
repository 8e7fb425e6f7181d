/** A debounced query. The previous result stays visible until the new one arrives. */
import { useEffect, useState } from 'react';
import type { MethodName, MethodParams, MethodResult } from '../../../../electron/contract/methods.ts';
import { useQuery } from '../../engine-context.ts';

const PAUSE_MS = 250;

/** @param params Must keep its identity while its contents are unchanged. */
export function useDebouncedQuery<M extends MethodName>(method: M, params: MethodParams<M>) {
  const [settled, setSettled] = useState(params);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(params), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [params]);
  const { result, error } = useQuery(method, settled);
  const [last, setLast] = useState<MethodResult<M> | null>(null);
  if (result !== null && result !== last) setLast(result);
  return { result: result ?? last, error, isCurrent: settled === params && result !== null };
}
