/** A share on its way to the engine: typed into bytes, or out of a file. What was not sent is wiped, however this ends. */
import { useEffect, useState } from 'react';
import { type EscrowFormat, isWholeKeyFormat } from '../../../../../electron/contract/escrow.ts';
import { useAction, type Action } from '../../../engine-context.ts';
import { readChosenShareFile } from './read-file.ts';
import { ShareBuffer } from './share-buffer.ts';

export interface LoadedShare {
  name: string;
  bytes: Uint8Array<ArrayBuffer>;
}

export interface ShareInput {
  buffer: ShareBuffer;
  length: number;
  loaded: LoadedShare | null;
  /** After each change of the buffer. */
  changed(): void;
  clearGroup(): void;
  read: Action<[file: File]>;
  unload(): void;
  /** The bytes, which are the caller's to overwrite. */
  take(): Uint8Array<ArrayBuffer>;
}

/** @param onTyped hears how much is entered; null: it came out of a file */
export function useShareInput(scheme: EscrowFormat, onTyped: (length: number | null) => void): ShareInput {
  const [buffer] = useState(
    () => new ShareBuffer(scheme === 'slip39' ? 'words' : isWholeKeyFormat(scheme) ? 'text' : 'characters'),
  );
  const [length, setLength] = useState(0);
  const [loaded, setLoaded] = useState<LoadedShare | null>(null);
  const changed = (): void => {
    setLength(buffer.length);
    onTyped(buffer.length);
  };
  useEffect(
    () => () => {
      buffer.wipe();
      onTyped(0);
    },
    [buffer, onTyped],
  );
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
    buffer,
    length,
    loaded,
    changed,
    clearGroup: () => {
      buffer.clearGroup();
      changed();
    },
    read,
    unload: () => setLoaded(null),
    take: () => {
      const bytes = loaded === null ? buffer.take() : loaded.bytes.slice();
      changed();
      return bytes;
    },
  };
}
