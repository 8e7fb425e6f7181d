/** Manages share input from the keyboard or a file. The bytes are always wiped afterwards, whatever the outcome. */
import { useEffect, useState } from 'react';
import type { ShareFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { useAction, type Action } from '../../../engine-context.ts';
import { readChosenShareFile } from './read-file.ts';
import type { ShareBuffer } from './share-buffer.ts';

export interface LoadedShare {
  name: string;
  bytes: Uint8Array<ArrayBuffer>;
}

export interface ShareInput {
  length: number;
  loaded: LoadedShare | null;
  /** Call this after each change to the buffer. */
  changed(): void;
  read: Action<[file: File]>;
  unload(): void;
  /** Returns bytes that the caller must zero. Typed input stays in the buffer for corrections. */
  take(): Uint8Array<ArrayBuffer>;
}

/** @param onTyped receives the length of the input, or null if it was loaded from a file */
export function useShareInput(
  scheme: ShareFormat,
  buffer: ShareBuffer,
  onTyped: (length: number | null) => void,
): ShareInput {
  const [length, setLength] = useState(buffer.length);
  const [loaded, setLoaded] = useState<LoadedShare | null>(null);
  const changed = (): void => {
    setLength(buffer.length);
    onTyped(buffer.length);
  };
  useEffect(() => {
    onTyped(buffer.length);
    return () => onTyped(0);
  }, [buffer, onTyped]);
  useEffect(
    () => () => {
      loaded?.bytes.fill(0);
    },
    [loaded],
  );
  useEffect(() => {
    if (loaded !== null) onTyped(null);
  }, [loaded, onTyped]);
  const read = useAction(async (file: File) => {
    buffer.wipe();
    changed();
    setLoaded({ name: file.name, bytes: await readChosenShareFile(file, scheme) });
  });
  return {
    length,
    loaded,
    changed,
    read,
    unload: () => setLoaded(null),
    take: () => (loaded === null ? buffer.copy() : loaded.bytes.slice()),
  };
}
