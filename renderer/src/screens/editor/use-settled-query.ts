/** A call that follows what is typed: made when the typing pauses, with the former answer on screen meanwhile. */
import { useEffect, useState } from 'react';
import type { MethodName, MethodParams, MethodResult } from '../../../../electron/contract/methods.ts';
import { useQuery } from '../../engine-context.ts';

const PAUSE_MS = 250;

/** @param params the same object for as long as nothing in it changes */
export function useSettledQuery<M extends MethodName>(method: M, params: MethodParams<M>) {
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
