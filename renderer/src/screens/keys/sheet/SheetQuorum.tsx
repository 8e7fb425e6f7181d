/** Holds a quorum of sheets until a form is submitted, to split their key again or to open a kit. */
import { useEffect, useState } from 'react';
import { identifySheet, nameTypedEntry, TYPED_SHEET } from '../../../../../electron/contract/sheet-lines.ts';
import { Button } from '../../../components/Buttons.tsx';
import { type EnteredSheet, isSameBytes, wipeSheets } from './entered-sheets.ts';
import { SheetEntry, type SheetFormat } from './SheetEntry.tsx';
import { SHEET } from './texts.ts';

export interface Quorum extends SheetFormat {
  threshold: number;
}

export interface HeldSheets {
  labels: string[];
  add(sheets: readonly EnteredSheet[]): void;
  /** The caller must zero the returned bytes. */
  copy(): EnteredSheet[];
  wipe(): void;
}

export function useHeldSheets(): HeldSheets {
  const [held] = useState<EnteredSheet[]>([]);
  const [labels, setLabels] = useState<string[]>([]);
  useEffect(() => () => wipeSheets(held), [held]);
  return {
    labels,
    add: (sheets) => {
      for (const { label, bytes } of sheets) {
        if (held.some((sheet) => isSameBytes(sheet.bytes, bytes))) continue;
        held.push({ label: label === TYPED_SHEET ? nameTypedEntry(held.length + 1) : label, bytes: bytes.slice() });
      }
      // A sheet that was typed and photographed counts once. Both stay, because only one may have the wrapped key.
      const distinct = Map.groupBy(held, ({ bytes }) => identifySheet(new TextDecoder().decode(bytes)) ?? bytes);
      setLabels([...distinct.values()].map((same) => same.map(({ label }) => label).join(' = ')));
    },
    copy: () => held.map(({ label, bytes }) => ({ label, bytes: bytes.slice() })),
    wipe: () => {
      wipeSheets(held.splice(0));
      setLabels([]);
    },
  };
}

export function SheetQuorum({ quorum, sheets }: { quorum: Quorum; sheets: HeldSheets }) {
  const hasSheets = sheets.labels.length > 0;
  return (
    <div className="stack">
      <SheetEntry format={quorum} skipsWrappedKey={hasSheets} onSheets={sheets.add} />
      <div className="row wrap">
        <span role="status">{SHEET.added(sheets.labels, quorum.threshold)}</span>
        {hasSheets && (
          <Button look="quiet" onPress={sheets.wipe}>
            {SHEET.clear}
          </Button>
        )}
      </div>
    </div>
  );
}
