/** Asks for the backup of a lost server's root. */
import type { RootBackup } from '../../../../electron/contract/add-system.ts';
import { parseRecoveryTime } from '../../../../electron/contract/point-in-time.ts';
import { PassphraseField, TextField, usePassphrase } from '../../components/Fields.tsx';
import { useForm } from '../../components/FormDialog.tsx';
import { PathField } from '../../components/PathField.tsx';
import { BackupLocation, useBackupLocation } from './BackupLocation.tsx';
import { DATA, ROOT_BACKUP, SOURCE } from './texts.ts';

const given = (text: string): string | undefined => text.trim() || undefined;

export function useRootBackup() {
  const location = useBackupLocation();
  const passphrase = usePassphrase();
  const { form, field } = useForm({ time: '', series: '', keyFile: '', sandbox: '' });
  const time = form.time.trim() === '' ? null : parseRecoveryTime(form.time, null);
  const root: RootBackup = {
    source: { ...location.source, stanza: given(form.series), key_file: given(form.keyFile) },
    time: time !== null && 'at' in time ? new Date(time.at).toISOString() : undefined,
    sandbox: given(form.sandbox),
  };
  return { root, isTimeValid: time === null || 'at' in time, location, passphrase, field };
}

export function RootBackupFields({ location, passphrase, field }: ReturnType<typeof useRootBackup>) {
  return (
    <>
      <BackupLocation location={location} hint={ROOT_BACKUP.hint} autoFocus required />
      <PassphraseField label={ROOT_BACKUP.passphrase} {...passphrase.field} />
      <details className="folded">
        <summary>{SOURCE.more}</summary>
        <div className="stack loose">
          <TextField {...ROOT_BACKUP.time} {...field('time')} />
          <TextField {...ROOT_BACKUP.series} mono {...field('series')} />
          <PathField label={DATA.keyFile} {...field('keyFile')} />
          <TextField {...ROOT_BACKUP.sandbox} mono {...field('sandbox')} />
        </div>
      </details>
    </>
  );
}
