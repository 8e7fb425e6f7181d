/** Reads back the printed sheets in any order, and tests the key that they reconstruct. */
import { judgeRecord } from '../../../../../electron/contract/judge-verification.ts';
import { useState } from 'react';
import { EngineError } from '../../../../../electron/contract/errors.ts';
import type {
  RecoveryKeyView,
  KeyVersionView,
  VerificationRecord,
  ShareRow,
} from '../../../../../electron/contract/key-register.ts';
import {
  isEscrowFinished,
  OLD_SHEETS_STILL_WORK,
  type SheetProgress,
} from '../../../../../electron/contract/share-sheets.ts';
import type { SharesSetupView } from '../../../../../electron/contract/sheet-methods.ts';
import { capitalize, toSentence } from '../../../../../electron/contract/wording.ts';
import { PrimaryButton, Button } from '../../../components/Buttons.tsx';
import { emptyToNull, firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { useYourName } from '../../../components/NameField.tsx';
import { PathField } from '../../../components/PathField.tsx';
import { Notice, Flag } from '../../../components/StatusLabels.tsx';
import { useCall, useEngine } from '../../../engine-context.ts';
import { type EnteredSheet, tryEach } from '../sheet/entered-sheets.ts';
import { SheetEntry } from '../sheet/SheetEntry.tsx';
import { SHEET } from '../sheet/texts.ts';
import { REMEDIES } from '../texts.ts';
import { HISTORY } from '../texts.ts';
import { MakeFrame, type WizardState } from './MakeFrame.tsx';
import { CHOOSE_KEY, MAKE, PROVE, READ, PRINT } from './texts.ts';
import { PrintChoice, usePrinting } from './PrintStep.tsx';

interface Props {
  way: WizardState;
  view: RecoveryKeyView;
  version: KeyVersionView;
  sheets: SheetProgress;
  making: SharesSetupView;
  onMaking(making: SharesSetupView): void;
}

export function ReadBackStep({ way, view, version, sheets, making, onMaking }: Props) {
  const { client } = useEngine();
  const [backups, setBackups] = useState('');
  const [record, setRecord] = useState<VerificationRecord | null>(null);
  const [by] = useYourName(PROVE.by);
  const needsPlace = view.opens_kit !== true && view.sets.length === 0 && !sheets.is_proven;
  const params = { key: view.key, backups: needsPlace ? emptyToNull(backups) : null, by };
  const prove = useCall('sheets.prove', params, setRecord);
  const countNeeded = ({ held }: SharesSetupView): number => version.threshold - (held?.sheets.length ?? 0);
  const needed = countNeeded(making);
  const read = async (sheet: EnteredSheet): Promise<void> => {
    const reading = await client.call('sheets.read', { key: view.key, sheet });
    onMaking(reading.making);
    if (reading.result !== 'match') throw new EngineError('bad', reading.detail, { hint: SHEET.retry });
    // The kit's key needs no backup. Another key may be so new that no backup uses it yet.
    if (way.isForKit && !needsPlace && !sheets.is_proven && countNeeded(reading.making) === 0) await prove.run();
  };
  const list = <SheetList id={view.key} shares={version.shares} canReprint={making.draft !== null} />;
  const result = (
    <div className="stack" role="status">
      {record !== null && <TestResult record={record} isForKit={way.isForKit} />}
    </div>
  );
  if (isEscrowFinished(sheets))
    return (
      <MakeFrame
        way={{ ...way, leaveLabel: null }}
        step={null}
        title={PROVE.doneTitle}
        lead={PROVE.doneLead}
        actions={<PrimaryButton id="escrow made" label={MAKE.done} onPress={way.leave} />}
      >
        {list}
        <div className="make-form">
          {result}
          {way.isForKit && version.version > 1 && version.generation === 1 && (
            <Notice tone="amber">{PROVE.updateDrives}</Notice>
          )}
          {version.generations.some(({ outstanding }) => outstanding.length > 0) && (
            <Notice tone="amber">{OLD_SHEETS_STILL_WORK}</Notice>
          )}
        </div>
      </MakeFrame>
    );
  const hasUnread = sheets.unread.length > 0;
  const missing = firstMissing(
    [needed <= 0, CHOOSE_KEY.needShares(needed)],
    [!needsPlace || backups, PROVE.needBackups],
  );
  return (
    <MakeFrame
      way={way}
      step="read"
      title={READ.title}
      lead={hasUnread ? READ.lead : PROVE.lead}
      error={prove.error}
      actions={
        !sheets.is_proven &&
        (needed <= 0 || !hasUnread) && (
          <PrimaryButton
            id="prove sheets"
            label={prove.busy ? PROVE.busy : PROVE.submit(way.isForKit)}
            missing={missing}
            busy={prove.busy}
            onPress={prove.run}
          />
        )
      }
    >
      {list}
      <div className="make-form">
        {(hasUnread || needed > 0) && (
          <SheetEntry
            autoFocus
            format={{ scheme: version.scheme, layout: sheets.layout }}
            onSheets={(entered) => tryEach(entered, read)}
          />
        )}
        {hasUnread && making.draft === null && (
          <div className="row">
            <p className="s13 t2 grow">{READ.cannotReprint}</p>
            <Button to={{ screen: 'make-escrow', key: view.key, as: 'reshare' }}>{REMEDIES.reshare}</Button>
          </div>
        )}
        {needsPlace && <PathField folder label={CHOOSE_KEY.backups.label} value={backups} onChange={setBackups} />}
        {result}
      </div>
    </MakeFrame>
  );
}

function TestResult({ record, isForKit }: { record: VerificationRecord; isForKit: boolean }) {
  const { tone } = HISTORY[judgeRecord(record)];
  return (
    <>
      <Notice tone={tone}>
        {record.ok && isForKit ? PROVE.isKitKey : capitalize(record.result)} {!record.ok && !isForKit && PROVE.unproven}
      </Notice>
      {[...(record.doubts ?? []), ...record.deviations].map((deviation) => (
        <Notice key={deviation} tone="amber">
          {toSentence(deviation)}
        </Notice>
      ))}
    </>
  );
}

/** Lists the printed sheets with the result of their read-back, and reprints an illegible one. */
function SheetList({ id, shares, canReprint }: { id: string; shares: readonly ShareRow[]; canReprint: boolean }) {
  const [reprinted, setReprinted] = useState<number | null>(null);
  return (
    <>
      <ul className="make-sheets">
        {shares.map(({ x, custody, last }) => (
          <li key={x}>
            <span className="t3">{READ.sheet(x)}</span>
            <b className="semi anywhere">{custody?.custodian ?? READ.nobody}</b>
            {last === null ? (
              <Flag tone="grey">{READ.unread}</Flag>
            ) : (
              <Flag tone={last.ok ? 'green' : 'red'}>{last.ok ? READ.matches : READ.failed}</Flag>
            )}
            {canReprint && last?.ok !== true && (
              <Button look="quiet" label={READ.reprintTitle(x)} onPress={() => setReprinted(x)}>
                {READ.reprint}
              </Button>
            )}
          </li>
        ))}
      </ul>
      {reprinted !== null && <ReprintDialog id={id} x={reprinted} onClose={() => setReprinted(null)} />}
    </>
  );
}

function ReprintDialog({ id, x, onClose }: { id: string; x: number; onClose(): void }) {
  const printing = usePrinting(id, x);
  return (
    <FormDialog
      wide
      title={READ.reprintTitle(x)}
      id={`print sheet ${x}`}
      label={PRINT.submit(printing.isPdf)}
      submit={printing.print}
      onClose={onClose}
    >
      <p>{READ.destroyBad}</p>
      <PrintChoice printing={printing} />
    </FormDialog>
  );
}
