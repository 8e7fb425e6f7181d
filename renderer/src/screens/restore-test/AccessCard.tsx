import type { StoreSettings } from '../../../../electron/contract/restore-test.ts';
import { Card } from '../../components/Card.tsx';
import { PassphraseField, TextField } from '../../components/Fields.tsx';
import { PathField } from '../../components/PathField.tsx';
import { ACCESS, CHOOSE } from './texts.ts';
import type { BackupAccess } from './use-backup.ts';
import { isRepositoryAddress, toBackupLocation } from '../../../../electron/contract/repository-address.ts';

export const isInBucket = (at: string): boolean => /^\W*s3:\/\//iu.test(at);
export const isInStore = (at: string): boolean => isInBucket(at) || isRepositoryAddress(toBackupLocation(at.trim()));

type StoreField = (name: keyof StoreSettings) => { value: string; onChange(value: string): void };

export function StoreFields({ at, field }: { at: string; field: StoreField }) {
  if (!isInBucket(at))
    return (
      <div className="field-columns">
        <TextField mono {...ACCESS.login} {...field('credentials')} />
        {/^\s*(?:s3|rest|swift):/u.test(at) && <TextField mono {...ACCESS.ca} {...field('ca')} />}
      </div>
    );
  return (
    <div className="field-columns">
      <TextField mono {...ACCESS.endpoint} {...field('endpoint')} />
      <TextField mono {...ACCESS.credentials} {...field('credentials')} />
      <TextField mono {...ACCESS.region} {...field('region')} />
      <TextField mono {...ACCESS.ca} {...field('ca')} />
    </div>
  );
}

/** Prompts only for the credentials or settings that are still missing. */
export function AccessCard({ access: { backup, source, field, passphrase, wasTried } }: { access: BackupAccess }) {
  if (backup?.needs === 'key' || backup?.needs === 'passphrase')
    return (
      <Card title={ACCESS.encrypted}>
        <div className="body stack">
          <div className="field-columns">
            <PathField label={ACCESS.keyFile} autoFocus={backup.needs === 'key'} {...field('key_file')} />
            <PassphraseField
              label={ACCESS.passphrase}
              autoFocus={backup.needs === 'passphrase'}
              {...passphrase.field}
            />
          </div>
          {wasTried && (
            <p className="s13 tx c-red" role="alert">
              {ACCESS.stillClosed}
            </p>
          )}
          <p className="s13 t2">{ACCESS.notStored}</p>
        </div>
      </Card>
    );
  return (
    <Card title={ACCESS.where}>
      <div className="body stack loose">
        <PathField label={CHOOSE.address} {...field('at')} />
        {isInStore(source.at) && <StoreFields at={source.at} field={field} />}
      </div>
    </Card>
  );
}
