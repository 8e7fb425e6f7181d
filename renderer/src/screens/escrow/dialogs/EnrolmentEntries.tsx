/** Collects the shares or the unsplit key for an enrollment, typed or from files, each with its custodian. */
import { useEffect, useState } from 'react';
import { FILE_ONLY_FORMATS, isWholeKeyFormat } from '../../../../../electron/contract/escrow.ts';
import { Button } from '../../../components/Buttons.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { inputFormOf, ShareBuffer } from '../ceremony/share-buffer.ts';
import { ENTRY } from '../ceremony/entry-texts.ts';
import type { Enrolment, EnrolmentEntry } from './enrolment.ts';
import { ENROL_KEY } from './texts.ts';
import { TypeEntryDialog } from './TypeEntryDialog.tsx';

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
