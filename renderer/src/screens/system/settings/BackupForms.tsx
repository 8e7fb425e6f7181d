/** The forms for where the backups are, and for which backup restores which data. */
import { Fragment, useState } from 'react';
import type { BackupChoice } from '../../../../../electron/contract/add-system.ts';
import type { BackupAssignment, LocationEdit } from '../../../../../electron/contract/system-settings.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { PassphraseField, RadioField, SelectField, usePassphrase } from '../../../components/Fields.tsx';
import { emptyToNull, firstMissing } from '../../../components/FormDialog.tsx';
import { PathField } from '../../../components/PathField.tsx';
import { BackupLocation, useBackupLocation } from '../../add-system/BackupLocation.tsx';
import { DATA } from '../../add-system/texts.ts';
import { isInStore, StoreFields } from '../../restore-test/AccessCard.tsx';
import { SettingDialog, type SettingProps } from './SettingDialog.tsx';
import { BACKUPS } from './texts.ts';

export function LocationsForm({ settings, field, ...dialog }: SettingProps & Pick<LocationEdit, 'field'>) {
  const [typed, setTyped] = useState<ReadonlyMap<string, LocationEdit['location']>>(new Map());
  const locations = [...typed].map(([backup, location]) => ({
    backup,
    field,
    location: { ...location, at: location.at.trim() },
  }));
  return (
    <SettingDialog {...dialog} isChanged={typed.size > 0} toEdit={() => ({ locations })}>
      <p className="t2">{BACKUPS.help[field]}</p>
      {settings.backups.map(({ name, [field]: saved }, index) => {
        const location = typed.get(name) ?? saved ?? { at: '' };
        const input = (part: keyof typeof location) => ({
          value: location[part] ?? '',
          onChange: (value: string) => setTyped(new Map(typed).set(name, { ...location, [part]: value })),
        });
        return (
          <Fragment key={name}>
            <PathField label={BACKUPS.named(name)} folder autoFocus={index === 0} {...input('at')} />
            {isInStore(location.at) && <StoreFields at={location.at} field={input} />}
          </Fragment>
        );
      })}
    </SettingDialog>
  );
}

export function AssignForm({ settings, first, ...dialog }: SettingProps & { first: string }) {
  const [item, setItem] = useState(first);
  const [where, setWhere] = useState<'own' | 'other'>(settings.backups.length > 0 ? 'own' : 'other');
  const location = useBackupLocation();
  const [keyFile, setKeyFile] = useState('');
  const passphrase = usePassphrase();
  const source = where === 'own' ? null : { ...location.source, key_file: emptyToNull(keyFile) ?? undefined };
  const question = JSON.stringify([item, source]);
  const [found, setFound] = useState<{ question: string; choices: BackupChoice[] } | null>(null);
  const choices = found?.question === question ? found.choices : [];
  const [selected, setSelected] = useState('');
  const choice = choices.find(({ id }) => id === selected)?.id;
  const toAssignment = (): BackupAssignment => {
    // The field keeps the passphrase, because a choice needs it again.
    const typed = passphrase.field.source.current?.value ?? '';
    return { item, source, choice, passphrase: typed === '' ? undefined : new TextEncoder().encode(typed) };
  };
  return (
    <SettingDialog
      {...dialog}
      missing={firstMissing(
        [source?.at ?? true, DATA.needsPath],
        [choices.length === 0 || choice !== undefined, BACKUPS.needChoice],
      )}
      toEdit={() => ({ assign: toAssignment() })}
      onChoices={(all) => setFound({ question, choices: all })}
    >
      <SelectField
        {...BACKUPS.data}
        options={settings.data.map(({ id, type, name }) => ({ value: id, label: `${type} ${name}` }))}
        value={item}
        onChange={setItem}
      />
      {settings.backups.length > 0 && <RadioField {...BACKUPS.where} inline value={where} onChange={setWhere} />}
      {where === 'other' && (
        <>
          <BackupLocation location={location} required />
          <details className="folded">
            <summary>{BACKUPS.encrypted}</summary>
            <div className="stack loose">
              <PassphraseField label={DATA.passphrase} {...passphrase.field} />
              <PathField label={DATA.keyFile} value={keyFile} onChange={setKeyFile} />
            </div>
          </details>
        </>
      )}
      {choices.length > 0 && (
        <RadioField
          legend={BACKUPS.found}
          autoFocus
          options={choices.map(({ id, title, evidence }) => ({
            value: id,
            label: title,
            detail: capitalize(evidence),
          }))}
          value={selected}
          onChange={setSelected}
        />
      )}
    </SettingDialog>
  );
}
