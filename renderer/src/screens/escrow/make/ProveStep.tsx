/** The final wizard step, which decrypts a backup using only the share sheets. */
import { type ReactNode, useState } from 'react';
import type {
  EscrowKeyView,
  KeyVersionView,
  VerificationRecord,
} from '../../../../../electron/contract/escrow-register.ts';
import {
  isEscrowFinished,
  OLD_SHEETS_STILL_WORK,
  type SheetProgress,
} from '../../../../../electron/contract/escrow-sheets.ts';
import { capitalize, toSentence } from '../../../../../electron/contract/wording.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { emptyToNull } from '../../../components/FormDialog.tsx';
import { useYourName } from '../../../components/NameField.tsx';
import { PathField } from '../../../components/PathField.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useCall } from '../../../engine-context.ts';
import { MakeFrame, type WizardState } from './MakeFrame.tsx';
import { CHOOSE_KEY, MAKE, PROVE, READ } from './texts.ts';

interface Props {
  way: WizardState;
  view: EscrowKeyView;
  version: KeyVersionView;
  sheets: SheetProgress;
  list: ReactNode;
  record: VerificationRecord | null;
  onRecord(record: VerificationRecord): void;
}

export function ProveStep({ way, view, version, sheets, list, record, onRecord }: Props) {
  const [backups, setBackups] = useState('');
  const [by] = useYourName(PROVE.by);
  const needsPlace = view.sets.length === 0 && !sheets.is_proven;
  const prove = useCall(
    'sheets.prove',
    { key: view.key, backups: needsPlace ? emptyToNull(backups) : null, by },
    onRecord,
  );
  const isFinished = isEscrowFinished(sheets);
  const frame = !sheets.is_proven
    ? { way, step: 'prove' as const, title: PROVE.title, lead: PROVE.lead }
    : isFinished
      ? { way: { ...way, leaveLabel: null }, step: null, title: PROVE.doneTitle, lead: PROVE.doneLead }
      : { way: { ...way, leaveLabel: null }, step: 'read' as const, title: READ.nobodyTitle, lead: READ.nobodyLead };
  const hasOldSheets = sheets.is_proven && version.generations.some(({ outstanding }) => outstanding.length > 0);
  return (
    <MakeFrame
      {...frame}
      error={prove.error}
      actions={
        sheets.is_proven ? (
          <PrimaryButton id="escrow made" label={isFinished ? MAKE.done : MAKE.later} onPress={way.leave} />
        ) : (
          <PrimaryButton
            id="prove sheets"
            label={prove.busy ? PROVE.busy : PROVE.submit(record !== null)}
            missing={needsPlace && backups.trim() === '' ? PROVE.needBackups : undefined}
            busy={prove.busy}
            onPress={prove.run}
          />
        )
      }
    >
      {list}
      <div className="make-form" role="status">
        {needsPlace && <PathField folder label={CHOOSE_KEY.backups.label} value={backups} onChange={setBackups} />}
        {record !== null && (
          <Notice tone={record.ok ? 'green' : 'red'}>
            {capitalize(record.result)} {!record.ok && PROVE.unproven}
          </Notice>
        )}
        {record?.deviations.map((deviation) => (
          <Notice key={deviation} tone="amber">
            {toSentence(deviation)}
          </Notice>
        ))}
        {hasOldSheets && <Notice tone="amber">{OLD_SHEETS_STILL_WORK}</Notice>}
      </div>
    </MakeFrame>
  );
}
