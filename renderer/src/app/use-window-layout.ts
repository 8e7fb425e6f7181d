import { useLayoutEffect } from 'react';
import type { Mode } from '../../../electron/contract/vocabulary.ts';

/** Sets the window's grid layout and the mode frame that is shown during a run. */
export function useWindowLayout(grid: 'app' | 'run' | 'focus' | 'tt', mode: Mode | null): void {
  useLayoutEffect(() => {
    document.body.className = grid;
    if (mode === null) delete document.body.dataset['mode'];
    else document.body.dataset['mode'] = mode;
  }, [grid, mode]);
}
