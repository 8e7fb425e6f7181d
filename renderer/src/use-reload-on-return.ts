import { useEffect } from 'react';
import type { Query } from './engine-context.ts';

/** Refetches when the window regains focus, for example after the user edits the file in another editor. */
export function useReloadOnReturn({ reload }: Pick<Query<unknown>, 'reload'>): void {
  useEffect(() => {
    window.addEventListener('focus', reload);
    return () => window.removeEventListener('focus', reload);
  }, [reload]);
}
