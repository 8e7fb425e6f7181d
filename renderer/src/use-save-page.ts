import { useState } from 'react';
import type { SavePageRequest } from '../../electron/contract/bridge.ts';
import { useAction, useEngine } from './engine-context.ts';

/**
 * Saves a page as a PDF or as its signed HTML file, whichever the user selects. `path` is the last file saved.
 * @param load Returns null if the page is not available yet.
 */
export function useSavePage<A extends unknown[]>(
  load: (...args: A) => Promise<SavePageRequest> | SavePageRequest | null,
) {
  const { dialogs } = useEngine();
  const [path, setPath] = useState<string | null>(null);
  const action = useAction(async (...args: A) => {
    const page = await load(...args);
    if (page !== null) setPath(await dialogs.savePage(page));
  });
  return { ...action, path };
}
