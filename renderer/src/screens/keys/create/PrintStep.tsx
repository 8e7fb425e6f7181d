/** Prints the share sheets or saves them as PDF, and shows a newly generated key once. */
import { useState } from 'react';
import { NEW_KEY_ADVICE, SHEET_RETENTION_WARNINGS } from '../../../../../electron/contract/share-sheets.ts';
import type { MethodResult } from '../../../../../electron/contract/methods.ts';
import type { SharesSetupView, NewKey } from '../../../../../electron/contract/sheet-methods.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { CopyField, RadioField } from '../../../components/Fields.tsx';
import { Notice, SavedNotice } from '../../../components/StatusLabels.tsx';
import { type Action, useAction, useCall, useEngine, useQuery } from '../../../engine-context.ts';
import { LeaveDialog } from '../../../app/LeaveDialog.tsx';
import { useLeaveGuard } from '../../../app/leave-guard.ts';
import { MakeFrame, type WizardState } from './MakeFrame.tsx';
import { LEAVING, MAKE, NEW_KEY, PRINT } from './texts.ts';

/** Printer names cannot contain a slash, so this value never collides with one. */
const PDF = '/pdf';

export interface Printing {
  printers: readonly string[];
  target: string;
  isPdf: boolean;
  choose(target: string): void;
  print: Action<[]>;
  /** `path` is null if the sheets were sent to a printer. */
  done: { path: string | null } | null;
}

/** @param only prints only the sheet with this number */
export function usePrinting(key: string, only?: number): Printing {
  const { client, dialogs } = useEngine();
  const printers = useQuery('sheets.programs', {}).result?.printers ?? [];
  const [chosen, choose] = useState<string | null>(null);
  const [done, setDone] = useState<Printing['done']>(null);
  const target = chosen ?? printers[0] ?? PDF;
  const print = useAction(async () => {
    if (target !== PDF) {
      await client.call('sheets.print', { printer: target, only });
      return setDone({ path: null });
    }
    const { html } = await client.call('sheets.pages', { only });
    const path = await dialogs.savePage({
      html,
      name: `${key}-${only === undefined ? 'sheets' : `sheet-${only}`}.pdf`,
      is_secret: true,
    });
    if (path !== null) setDone({ path });
  });
  return { printers, target, isPdf: target === PDF, choose, print, done };
}

export function PrintChoice({ printing: { printers, target, isPdf, choose, done } }: { printing: Printing }) {
  return (
    <>
      <RadioField
        legend={PRINT.legend}
        value={target}
        onChange={choose}
        options={[
          ...printers.map((value) => ({ value, label: PRINT.printer(value) })),
          { value: PDF, label: PRINT.pdf, ...(printers.length === 0 ? { detail: PRINT.noPrinter } : {}) },
        ]}
      />
      <Notice tone="amber">{SHEET_RETENTION_WARNINGS[isPdf ? 'pdf' : 'printer']}</Notice>
      {done !== null && (
        <div role="status">
          {done.path === null ? (
            <Notice tone="green" shape="confirmed">
              {PRINT.sent}
            </Notice>
          ) : (
            <SavedNotice path={done.path}>{PRINT.saved}</SavedNotice>
          )}
        </div>
      )}
    </>
  );
}

interface PrintProps {
  way: WizardState;
  making: SharesSetupView;
  onBack(): void;
  onDone(enrolled: MethodResult<'sheets.enroll'>): void;
}

export function PrintStep({ way, making, onBack, onDone }: PrintProps) {
  const printing = usePrinting(making.chosen?.key ?? '');
  const { print, isPdf, done } = printing;
  const enrol = useCall('sheets.enroll', {}, onDone);
  const guard = useLeaveGuard(done !== null);
  return (
    <MakeFrame
      way={way}
      step="print"
      title={PRINT.title(way.total)}
      lead={PRINT.lead}
      error={print.error ?? enrol.error}
      actions={
        done === null ? (
          <>
            <Button onPress={onBack}>{MAKE.back}</Button>
            <PrimaryButton id="print sheets" label={PRINT.submit(isPdf)} busy={print.busy} onPress={print.run} />
          </>
        ) : (
          <>
            <Button onPress={print.run}>{PRINT.again(isPdf)}</Button>
            <PrimaryButton
              id="enrol sheets"
              label={enrol.busy ? PRINT.enrolling : PRINT.enrol}
              busy={enrol.busy}
              onPress={enrol.run}
            />
          </>
        )
      }
    >
      <div className="make-form">
        <PrintChoice printing={printing} />
      </div>
      <LeaveDialog guard={guard} texts={LEAVING} />
    </MakeFrame>
  );
}

/** The key text is not selectable, to keep it off the clipboard. */
export function NewKeyStep({
  way,
  newKey: { kind, text, recipient },
  onDone,
}: {
  way: WizardState;
  newKey: NewKey;
  onDone(): void;
}) {
  return (
    <MakeFrame
      way={way}
      step="print"
      title={NEW_KEY.title(kind)}
      lead={NEW_KEY.lead}
      actions={<Button onPress={onDone}>{NEW_KEY.submit}</Button>}
    >
      <div className="make-form">
        <p className="make-key">{text}</p>
        {recipient !== null && <CopyField label={NEW_KEY.publicKey} value={recipient} />}
        <p className="t2">
          {NEW_KEY_ADVICE[kind]} {NEW_KEY.unproven}
        </p>
      </div>
    </MakeFrame>
  );
}
