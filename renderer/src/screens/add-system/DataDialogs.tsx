/** The dialogs that give a data item a backup, exclude it, or unlock a backup. */
import { useState } from 'react';
import {
  choiceOf,
  type FoundBackup,
  type ProposedData,
  withCover,
  providerSnapshotOf,
  withProviderSnapshot,
} from '../../../../electron/contract/add-system.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { PassphraseField, RadioField, TextField, usePassphrase } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import {
  loginProblem,
  describeProviderSnapshot,
  snapshotNameProblem,
} from '../../../../electron/contract/outside-server.ts';
import { PathField } from '../../components/PathField.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { BackupLocation, useBackupLocation } from './BackupLocation.tsx';
import type { DataQuestion, FormProps } from './form-props.ts';
import { DATA } from './texts.ts';
import { Notice } from '../../components/StatusLabels.tsx';

interface DialogProps {
  onStarted(): void;
  onClose(): void;
}
type ItemProps = FormProps & DialogProps & { row: string; item: ProposedData };

const OTHER = 'other';
const SNAPSHOT = 'snapshot';

export function DataDialog({ question, ...props }: FormProps & DialogProps & { question: DataQuestion }) {
  const item = props.proposal.data.find(({ id }) => id === question.item);
  if (props.proposal.exclusions?.includes(question.item) === true)
    return <ExcludeDialog {...props} item={{ id: question.item, name: question.item }} hint={DATA.lackedHint} />;
  if (item === undefined) return null;
  const Dialog = question.action === 'select' ? SelectBackupDialog : ExcludeDialog;
  return <Dialog {...props} row={question.row} item={item} />;
}

/** A proposed login follows the kind of backup, also after it was accepted, because a dump needs more privileges. */
function useDatabaseLogin({ item: { server }, settings }: ItemProps, kind: 'snapshot' | 'dump') {
  const proposed = server?.logins?.[kind];
  const saved = settings.database_logins?.[server?.host ?? ''];
  const [typed, setTyped] = useState(saved === proposed ? undefined : saved);
  return [typed ?? proposed, setTyped] as const;
}

function SelectBackupDialog(props: ItemProps) {
  const { row, item, settings, edit, onStarted, onClose } = props;
  const { client } = useEngine();
  const { server } = item;
  const [snapshot, setSnapshot] = useState(providerSnapshotOf(item, settings) ?? '');
  const [choice, setChoice] = useState(
    snapshot === '' ? (choiceOf(item, settings)?.id ?? item.choices[0]?.id ?? OTHER) : SNAPSHOT,
  );
  const [login, setLogin] = useDatabaseLogin(props, choice === SNAPSHOT ? 'snapshot' : 'dump');
  const problem =
    (choice === SNAPSHOT ? snapshotNameProblem(snapshot) : null) ?? (login === undefined ? null : loginProblem(login));
  const location = useBackupLocation();
  const [isExcluding, setExcluding] = useState(false);
  const submit = useAction(async () => {
    const host = server?.host ?? '';
    const edited =
      login === undefined ? settings : { ...settings, database_logins: { ...settings.database_logins, [host]: login } };
    if (choice === SNAPSHOT) edit(withProviderSnapshot(edited, item.id, host, snapshot));
    else if (choice !== OTHER) edit(withCover(edited, item.id, { choice }));
    else {
      if (edited !== settings) edit(edited);
      await client.call('add.backups', { source: location.source, covers: { row, item: item.id } });
    }
    onStarted();
    onClose();
  });
  if (isExcluding) return <ExcludeDialog {...props} />;
  const options = item.choices.map(({ id, title, evidence }) => ({
    value: id,
    label: title,
    detail: capitalize(evidence),
  }));
  if (server !== undefined)
    options.push({ value: SNAPSHOT, label: DATA.snapshot, detail: describeProviderSnapshot(snapshot) });
  return (
    <FormDialog
      id={`select backup ${item.id}`}
      wide
      title={DATA.selectTitle(item.name)}
      label={DATA.use}
      missing={firstMissing(
        [choice !== OTHER || location.source.at, DATA.needsPath],
        [problem === null, problem ?? ''],
      )}
      more={<Button onPress={() => setExcluding(true)}>{DATA.exclude}</Button>}
      submit={submit}
      onClose={onClose}
    >
      {options.length > 0 && (
        <RadioField
          legend={DATA.legend}
          value={choice}
          onChange={setChoice}
          options={[...options, { value: OTHER, label: DATA.other }]}
        />
      )}
      {choice === OTHER && <BackupLocation location={location} required />}
      {choice === SNAPSHOT && <TextField {...DATA.snapshotName} required value={snapshot} onChange={setSnapshot} />}
      {login !== undefined && <TextField {...DATA.login} required value={login} onChange={setLogin} />}
    </FormDialog>
  );
}

type ExcludeProps = FormProps & DialogProps & { item: Pick<ProposedData, 'id' | 'name' | 'warning'>; hint?: string };

function ExcludeDialog({ item, hint = DATA.reason.hint, settings, edit, onClose }: ExcludeProps) {
  return (
    <ConfirmDialog
      id={`exclude ${item.id}`}
      title={DATA.excludeTitle(item.name)}
      label={DATA.excludeLabel}
      reason={{ label: DATA.reason.label, hint }}
      initialReason={settings.exclude[item.id]}
      onConfirm={({ reason }) => edit(withCover(settings, item.id, { reason }))}
      onClose={onClose}
    >
      {item.warning !== undefined && <Notice tone="amber">{item.warning}</Notice>}
    </ConfirmDialog>
  );
}

export function UnlockDialog({
  backup: { name, source, needs },
  onStarted,
  onClose,
}: DialogProps & { backup: FoundBackup }) {
  const { client } = useEngine();
  const passphrase = usePassphrase();
  const [path, setPath] = useState('');
  const isStore = needs === 'store-keys';
  const submit = useAction(async () => {
    const typed = new TextEncoder().encode(passphrase.take());
    const given = path.trim() === '' ? source : { ...source, [isStore ? 'credentials' : 'key_file']: path };
    await client.call('add.backups', { source: given, ...(typed.length > 0 && { passphrase: typed }) });
    onStarted();
    onClose();
  });
  return (
    <FormDialog
      id={`unlock ${source.at}`}
      title={DATA.unlockTitle(name)}
      label={DATA.unlockLabel}
      missing={firstMissing([passphrase.isTyped || path, DATA.needsSecret])}
      submit={submit}
      onClose={onClose}
    >
      {needs !== 'passphrase' && (
        <PathField label={isStore ? DATA.storeKeys : DATA.keyFile} autoFocus value={path} onChange={setPath} />
      )}
      {!isStore && <PassphraseField label={DATA.passphrase} autoFocus={needs === 'passphrase'} {...passphrase.field} />}
    </FormDialog>
  );
}
