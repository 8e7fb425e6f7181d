/** Accepts one typed share or unsplit key for enrollment. The caller must wipe the buffer. */
import { useEffect, useReducer, useState } from 'react';
import { type EscrowFormat, FORMATS_TYPED_TWICE, isWholeKeyFormat } from '../../../../../electron/contract/escrow.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { ShareBox } from '../ceremony/ShareBox.tsx';
import { ShareBuffer } from '../ceremony/share-buffer.ts';
import { ENTRY, entryLead } from '../ceremony/entry-texts.ts';
import { TYPE_ENTRY } from './texts.ts';

interface TypeEntryProps {
  scheme: EscrowFormat;
  label: string;
  buffer: ShareBuffer;
  /** True when reviewing or correcting an existing entry. Esc then keeps the entry instead of discarding it. */
  isKept: boolean;
  onKeep(): void;
  onDiscard(): void;
}

export function TypeEntryDialog({ scheme, label, buffer, isKept, onKeep, onDiscard }: TypeEntryProps) {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  const [again, setAgain] = useState<ShareBuffer | null>(null);
  useEffect(() => () => again?.wipe(), [again]);
  const what = ENTRY.what(isWholeKeyFormat(scheme));
  const isFirstOfTwo = again === null && FORMATS_TYPED_TWICE.has(scheme);
  const shown = again ?? buffer;
  const run = isFirstOfTwo ? () => setAgain(new ShareBuffer(buffer.form)) : onKeep;
  const staysOnEscape = isKept && !buffer.isEmpty && !isFirstOfTwo;
  const [escape, leave] = staysOnEscape ? [TYPE_ENTRY.close, onKeep] : [TYPE_ENTRY.discard, onDiscard];
  return (
    <FormDialog
      wide
      title={TYPE_ENTRY.title(isWholeKeyFormat(scheme) ? null : label, again !== null)}
      id={`type ${label} ${String(isFirstOfTwo)}`}
      label={isFirstOfTwo ? TYPE_ENTRY.typeAgain : TYPE_ENTRY.keep(what)}
      missing={firstMissing(
        [!shown.isEmpty, ENTRY.needInput(false)],
        [again?.equals(buffer) ?? true, TYPE_ENTRY.differs],
      )}
      submit={{ run, busy: false, error: null }}
      escape={again === null ? escape : TYPE_ENTRY.backToFirst}
      onClose={again === null ? leave : () => setAgain(null)}
    >
      <p className="t2">{again === null ? entryLead(scheme, null, false) : TYPE_ENTRY.whyTwice}</p>
      <ShareBox key={String(again === null)} what={capitalize(what)} buffer={shown} total={null} onChange={redraw} />
    </FormDialog>
  );
}
