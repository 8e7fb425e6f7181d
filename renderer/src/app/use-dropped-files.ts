import { useEffect, useEffectEvent } from 'react';
import { useEngine } from '../engine-context.ts';

/**
 * Calls `onDropped` with the paths of files and folders dropped on the window. Drops are ignored while a dialog is
 * open.
 */
export function useDroppedFiles(isWanted: boolean, onDropped: (paths: string[]) => void): void {
  const { dialogs } = useEngine();
  const handle = useEffectEvent((event: DragEvent) => {
    if (!isWanted || event.dataTransfer?.types.includes('Files') !== true || document.querySelector('.scrim') !== null)
      return;
    event.preventDefault();
    if (event.type !== 'drop') return;
    const paths = [...event.dataTransfer.files].map((file) => dialogs.pathOfFile(file)).filter((path) => path !== '');
    if (paths.length > 0) onDropped(paths);
  });
  useEffect(() => {
    const stop = new AbortController();
    for (const type of ['dragenter', 'dragover', 'drop'] as const)
      window.addEventListener(type, (event) => handle(event), { signal: stop.signal });
    return () => stop.abort();
  }, []);
}
