/** Selects one backup of a system, instead of the one that the restore point selects. */
import { useState } from 'react';
import type { RestorePointSlot, OfferedRestorePoint } from '../../../../../electron/contract/restore-points.ts';
import type { ParamQuestion } from '../../../../../electron/contract/run-methods.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { RestorePointChoice } from '../RestorePointChoice.tsx';
import { COPIES } from '../texts.ts';

interface BackupFieldProps {
  runbook: string;
  slot: RestorePointSlot;
  question: ParamQuestion | undefined;
  value: string;
  since: number | null;
  by: string;
  onChoose(value: string): void;
  onProven(): void;
}

export function BackupField({ runbook, question, by, onProven, ...choice }: BackupFieldProps) {
  const { client, dialogs } = useEngine();
  const { slot, value, onChoose } = choice;
  const [proving, setProving] = useState('');
  const prove = useAction(async ({ name, location, value: tested }: OfferedRestorePoint) => {
    setProving(tested);
    await client.call('run.prove-copy', { id: runbook, check: slot.check, copy: name, location, by }).finally(onProven);
  });
  const chooseFile = async (): Promise<void> => {
    const path = await dialogs.chooseOpen({
      title: COPIES.otherFile,
      kinds: [],
      folder: question?.type === 'directory',
    });
    if (path !== null) onChoose(path);
  };
  const action = (copy: OfferedRestorePoint) =>
    slot.check !== null &&
    (copy.standing === 'none' || copy.standing === 'outdated') && (
      <Button disabled={prove.busy} label={COPIES.proveNamed(copy.name)} onPress={() => prove.run(copy)}>
        {prove.busy && proving === copy.value ? COPIES.proving : COPIES.prove}
      </Button>
    );
  return (
    <div className="stack tight">
      <RestorePointChoice {...choice} action={action} />
      {!slot.copies.some((copy) => copy.value === value) && (value !== '' || slot.problem === null) && (
        <Notice tone="amber">{COPIES.unlisted(value)}</Notice>
      )}
      {(question?.type === 'file' || question?.type === 'directory') && (
        <div className="row">
          <Button look="quiet" onPress={chooseFile}>
            {COPIES.otherFile}…
          </Button>
        </div>
      )}
      <ErrorMessage error={prove.error} />
    </div>
  );
}
