/** Collects the shares or the unsplit key for an enrollment, typed or from files, each with its custodian. */
import { useEffect, useState, useReducer } from 'react';
import {
  FILE_ONLY_FORMATS,
  isWholeKeyFormat,
  type ShareFormat,
  FORMATS_TYPED_TWICE,
} from '../../../../../electron/contract/recovery-keys.ts';
import { Button } from '../../../components/Buttons.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { inputFormOf, ShareBuffer } from '../ceremony/share-buffer.ts';
import { ENTRY, entryLead } from '../ceremony/entry-texts.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { ShareBox } from '../ceremony/ShareBox.tsx';
import type { Enrolment, EnrolmentEntry } from './enrolment.ts';
import { ENROL_KEY, TYPE_ENTRY } from './texts.ts';

interface EntriesProps {
  form: Enrolment;
  put(change: Partial<Enrolment>): void;
}

/** Wipes typed input on unmount. */
export function EnrolmentEntries({ form: { scheme, entries, custodians }, put }: EntriesProps) {
  const [buffers] = useState(() => new Set<ShareBuffer>());
  const [open, setOpen] = useState<{ label: string; source: ShareBuffer } | null>(null);
  useEffect(() => () => buffers.forEach((buffer) => buffer.wipe()), [buffers]);
  const isWhole = isWholeKeyFormat(scheme);
  const keepOnly = (kept: readonly EnrolmentEntry[]): void => {
    for (const buffer of buffers) if (!kept.some(({ source }) => source === buffer)) buffer.wipe();
    put({ entries: kept });
    setOpen(null);
  };
  const typeNew = (): void => {
    const source = new ShareBuffer(inputFormOf(scheme));
    buffers.add(source);
    setOpen({ label: ENROL_KEY.typedLabel(isWhole, buffers.size), source });
  };
  const typed = isWhole ? [] : entries.filter(({ source }) => source instanceof ShareBuffer);
  const choose = (files: readonly File[]): void =>
    keepOnly([...typed, ...files.map((source) => ({ label: source.name.slice(0, 200), source }))]);
  const others = entries.filter(({ label }) => label !== open?.label);
  return (
    <>
      <div className="row wrap">
        {!FILE_ONLY_FORMATS.has(scheme) && <Button onPress={typeNew}>{ENROL_KEY.type(isWhole)}</Button>}
        <FileButton picker="shares" multiple={!isWhole} onFiles={choose}>
          {ENROL_KEY.chooseFiles(!isWhole)}
        </FileButton>
        <span className="s13 t2">{isWhole ? ENROL_KEY.contentStaysHidden : ENROL_KEY.filesHint}</span>
      </div>
      {entries.length > 0 && (
        <div className="two-fields">
          {entries.map(({ label, source }) => (
            <div key={label} className="enrol-entry">
              <NameField
                label={ENROL_KEY.custodianOf(label)}
                value={custodians.get(label) ?? ''}
                onChange={(custodian) => put({ custodians: new Map(custodians).set(label, custodian) })}
              />
              {source instanceof ShareBuffer && (
                <Button look="quiet" onPress={() => setOpen({ label, source })}>
                  {ENROL_KEY.correct(source.length, ENTRY.unit(source.form === 'words'))}
                </Button>
              )}
            </div>
          ))}
        </div>
      )}
      {open !== null && (
        <TypeEntryDialog
          scheme={scheme}
          label={open.label}
          buffer={open.source}
          isKept={others.length < entries.length}
          onKeep={() => keepOnly(isWhole ? [open] : others.length < entries.length ? entries : [...entries, open])}
          onDiscard={() => keepOnly(others)}
        />
      )}
    </>
  );
}

interface TypeEntryProps {
  scheme: ShareFormat;
  label: string;
  buffer: ShareBuffer;
  /** True when reviewing or correcting an existing entry. Esc then keeps the entry instead of discarding it. */
  isKept: boolean;
  onKeep(): void;
  onDiscard(): void;
}

/** Accepts one typed share or unsplit key for enrollment. The caller must wipe the buffer. */
function TypeEntryDialog({ scheme, label, buffer, isKept, onKeep, onDiscard }: TypeEntryProps) {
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
