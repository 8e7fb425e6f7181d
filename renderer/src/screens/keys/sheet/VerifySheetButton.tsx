/** Lets one custodian verify a sheet without a ceremony. The result counts for that share only. */
import { useState } from 'react';
import { EngineError } from '../../../../../electron/contract/errors.ts';
import { type RecoveryKeyView, type ShareRow, usesBags } from '../../../../../electron/contract/key-register.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { DialogBox } from '../../../components/DialogBox.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useEngine } from '../../../engine-context.ts';
import { useKeyRegister } from '../use-key-register.ts';
import { type EnteredSheet, tryEach } from './entered-sheets.ts';
import { SheetEntry, type SheetFormat } from './SheetEntry.tsx';
import { SHEET, VERIFY_SHEET } from './texts.ts';

interface PlainSheets extends SheetFormat {
  title: string;
  shares: readonly ShareRow[];
}

/** Returns null if the key needs a ceremony: it has bags or witnesses, or Blackstart did not print its shares. */
export function findPlainSheets({ title, versions, witnesses }: RecoveryKeyView): PlainSheets | null {
  const version = versions.find(({ state }) => state === 'current');
  if (version?.sheets === undefined || witnesses > 0 || usesBags(version.shares)) return null;
  return { title, scheme: version.scheme, layout: version.sheets.layout, shares: version.shares };
}

export function VerifySheetButton({ keyId, onVerified }: { keyId: string; onVerified?(): void }) {
  const { view } = useKeyRegister();
  const [isOpen, setOpen] = useState(false);
  const key = view?.keys.find((one) => one.key === keyId);
  const sheets = key === undefined ? null : findPlainSheets(key);
  if (view !== null && sheets === null)
    return <Button to={{ screen: 'escrow', id: keyId }}>{VERIFY_SHEET.open}</Button>;
  const close = (): void => {
    setOpen(false);
    onVerified?.();
  };
  return (
    <>
      <Button onPress={() => setOpen(true)}>{VERIFY_SHEET.open}</Button>
      {isOpen && sheets !== null && <VerifySheetDialog keyId={keyId} sheets={sheets} onClose={close} />}
    </>
  );
}

function VerifySheetDialog({ keyId, sheets, onClose }: { keyId: string; sheets: PlainSheets; onClose(): void }) {
  const { client } = useEngine();
  const [matched, setMatched] = useState<readonly number[]>([]);
  const verify = async (sheet: EnteredSheet): Promise<void> => {
    const { x, result, detail } = await client.call('sheets.verify', { key: keyId, sheet });
    if (result !== 'match' || x === null) throw new EngineError('bad', detail, { hint: SHEET.retry });
    setMatched((before) => [...before, x]);
  };
  return (
    <DialogBox
      wide
      title={VERIFY_SHEET.title}
      onClose={onClose}
      actions={<PrimaryButton id="sheet verified" label={VERIFY_SHEET.done} onPress={onClose} />}
    >
      <div className="stack loose">
        <p>{VERIFY_SHEET.lead(sheets.title)}</p>
        <SheetEntry autoFocus format={sheets} onSheets={(entered) => tryEach(entered, verify)} />
        <div className="stack" role="status">
          {sheets.shares
            .filter(({ x }) => matched.includes(x))
            .map(({ x, custody }) => (
              <Notice key={x} tone="green">
                {VERIFY_SHEET.matches(x, custody?.custodian)}
              </Notice>
            ))}
        </div>
      </div>
    </DialogBox>
  );
}
