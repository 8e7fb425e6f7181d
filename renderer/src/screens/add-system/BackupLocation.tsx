/** The location of backups. An S3 URL also needs the settings of its object store. */
import type { ComponentProps, ReactNode } from 'react';
import type { BackupSource } from '../../../../electron/contract/restore-test.ts';
import { emptyToNull, useForm } from '../../components/FormDialog.tsx';
import { PathField } from '../../components/PathField.tsx';
import { isInStore, StoreFields } from '../restore-test/AccessCard.tsx';
import { DATA } from './texts.ts';

export function useBackupLocation() {
  const { form, field } = useForm({ at: '', endpoint: '', credentials: '', region: '', ca: '' });
  const { at, ...store } = form;
  const typed = Object.entries(store).map(([name, text]) => [name, emptyToNull(text) ?? undefined] as const);
  const source: BackupSource = { ...(isInStore(at) && Object.fromEntries(typed)), at };
  return { source, field };
}

export type BackupLocationState = ReturnType<typeof useBackupLocation>;

interface Props extends Pick<ComponentProps<typeof PathField>, 'autoFocus' | 'required' | 'onPick' | 'hint'> {
  location: BackupLocationState;
  /** Shown next to the path. */
  children?: ReactNode;
}

export function BackupLocation({ location: { source, field }, children, ...path }: Props) {
  return (
    <>
      <div className="find-backups">
        <PathField {...DATA.where} folder {...path} {...field('at')} />
        {children}
      </div>
      {isInStore(source.at) && <StoreFields at={source.at} field={field} />}
    </>
  );
}
