/** Collects a quorum of the current shares, to split their key again or to open a kit. */
import { useEffect, useState } from 'react';
import type { EscrowFormat } from '../../../../../electron/contract/escrow.ts';
import type { SheetLayout } from '../../../../../electron/contract/escrow-sheets.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { PassphraseField, usePassphrase } from '../../../components/Fields.tsx';
import { FileButton } from '../../../components/FileButton.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { useAction } from '../../../engine-context.ts';
import { readChosenShareFile } from '../ceremony/read-file.ts';
import { SheetLines, useTypedSheet } from './SheetLines.tsx';
import { LINES, QUORUM } from './texts.ts';
import { nameTypedEntry } from '../../../../../electron/contract/sheet-lines.ts';

type Bytes = Uint8Array<ArrayBuffer>;

export interface Quorum {
  scheme: EscrowFormat;
  threshold: number;
  /** Null if Blackstart did not print the shares. */
  layout: SheetLayout | null;
}

interface HeldShares {
  labels: string[];
  add(label: string, bytes: Bytes): void;
  /** The caller must zero the returned bytes. */
  copy(): { label: string; bytes: Bytes }[];
  wipe(): void;
}

export function useHeldShares(): HeldShares {
  const [held] = useState(() => new Map<string, Bytes>());
  const [labels, setLabels] = useState<string[]>([]);
  useEffect(() => () => held.forEach((bytes) => bytes.fill(0)), [held]);
  return {
    labels,
    add: (label, bytes) => {
      held.get(label)?.fill(0);
      setLabels([...held.set(label, bytes).keys()]);
    },
    copy: () => [...held].map(([label, bytes]) => ({ label, bytes: bytes.slice() })),
    wipe: () => {
      held.forEach((bytes) => bytes.fill(0));
      held.clear();
      setLabels([]);
    },
  };
}

export function QuorumEntry({ quorum, shares }: { quorum: Quorum; shares: HeldShares }) {
  const [isTyping, setTyping] = useState(false);
  const read = useAction(async (files: readonly File[]) => {
    for (const file of files) shares.add(file.name, await readChosenShareFile(file, quorum.scheme));
  });
  const dialog = { shares, onClose: () => setTyping(false) };
  return (
    <>
      <div className="row wrap">
        <FileButton picker="sheets" multiple onFiles={read.run}>
          {QUORUM.choose}
        </FileButton>
        <Button onPress={() => setTyping(true)}>{QUORUM.type}</Button>
        {shares.labels.length > 0 && (
          <Button look="quiet" onPress={shares.wipe}>
            {QUORUM.clear}
          </Button>
        )}
        <span className="s13 t2">{QUORUM.added(shares.labels, quorum.threshold)}</span>
      </div>
      <ErrorMessage error={read.error} />
      {isTyping &&
        (quorum.layout === null ? (
          <TypeShareDialog {...dialog} />
        ) : (
          <TypeSheetDialog {...dialog} layout={quorum.layout} />
        ))}
    </>
  );
}

interface DialogProps {
  shares: HeldShares;
  onClose(): void;
}

function TypeSheetDialog({ layout, shares, onClose }: DialogProps & { layout: SheetLayout }) {
  const sheet = useTypedSheet(shares.labels.length === 0 ? layout : { ...layout, key_lines: 0 }, null);
  const run = (): void => {
    const bytes = sheet.take();
    if (bytes === null) return;
    shares.add(nameTypedEntry(shares.labels.length + 1), bytes);
    onClose();
  };
  return (
    <FormDialog
      wide
      title={QUORUM.title}
      id="add sheet"
      label={LINES.submit(sheet.open, sheet.typo !== null)}
      submit={{ run, busy: false, error: null }}
      onClose={onClose}
    >
      <SheetLines sheet={sheet} />
    </FormDialog>
  );
}

/** Accepts a share that was not created by Blackstart. */
function TypeShareDialog({ shares, onClose }: DialogProps) {
  const typed = usePassphrase();
  const run = (): void => {
    shares.add(nameTypedEntry(shares.labels.length + 1), new TextEncoder().encode(typed.take()));
    onClose();
  };
  return (
    <FormDialog
      title={QUORUM.title}
      id="add share"
      label={QUORUM.add}
      missing={typed.isTyped ? undefined : QUORUM.needShare}
      submit={{ run, busy: false, error: null }}
      onClose={onClose}
    >
      <PassphraseField label={QUORUM.share} {...typed.field} autoFocus />
    </FormDialog>
  );
}
