/** Choosing a backup, and the proofs that were made before. */
import { useState } from 'react';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { ActivityLine } from './ActivityLine.tsx';
import { ChosenBackup } from './ChosenBackup.tsx';
import { DropZone } from './DropZone.tsx';
import { EarlierProofs } from './EarlierProofs.tsx';
import { CHOOSE } from './texts.ts';
import { useBroughtBackups } from './use-brought-backups.ts';

function ChooseBackup() {
  const [address, setAddress] = useState('');
  useBroughtBackups();
  return (
    <Page className="prove">
      <PageHead title={CHOOSE.title} detail={CHOOSE.detail} />
      <ActivityLine />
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
      <EarlierProofs />
    </Page>
  );
}

export function ProveScreen({ route }: ScreenProps<'prove'>) {
  const [at, ...others] = route.at ?? [];
  return at === undefined ? <ChooseBackup /> : <ChosenBackup first={{ ...route.source, at }} others={others} />;
}
