/** Runs a restore test: the backup picker, then the selected backup, then the progress. */
import { useState } from 'react';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { ChosenBackup } from './ChosenBackup.tsx';
import { DropZone, useDroppedOrPastedBackup } from './DropZone.tsx';
import { CHOOSE } from './texts.ts';
import { RestoreTests } from '../reports/RestoreTests.tsx';
import { TestProgress } from './TestProgress.tsx';

function ChooseBackup() {
  const [address, setAddress] = useState('');
  useDroppedOrPastedBackup();
  return (
    <Page className="prove">
      <PageHead title={CHOOSE.title} detail={CHOOSE.detail} />
      <DropZone />
      <div className="field-row">
        <TextField mono label={CHOOSE.address} placeholder={CHOOSE.example} value={address} onChange={setAddress} />
        <PrimaryButton
          id="open backup"
          label={CHOOSE.open}
          busy={address.trim() === ''}
          to={{ screen: 'prove', at: [address] }}
        />
      </div>
      <RestoreTests shown={20} />
    </Page>
  );
}

export function TestBackupScreen({ route }: ScreenProps<'prove'>) {
  if (route.progress === true) return <TestProgress />;
  const [at, ...others] = route.at ?? [];
  return at === undefined ? <ChooseBackup /> : <ChosenBackup first={{ ...route.source, at }} others={others} />;
}
