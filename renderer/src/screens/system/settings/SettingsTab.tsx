/** The settings of a system. Each is saved to its files and signed, without access to production. */
import { useState } from 'react';
import type { SystemRow } from '../../../../../electron/contract/home.ts';
import { describeSaved, type SavedEdit, describeRemoval } from '../../../../../electron/contract/system-settings.ts';
import type { SystemView } from '../../../../../electron/contract/system-view.ts';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange, useAction, useEngine } from '../../../engine-context.ts';
import { ChecksRow } from './checks/ChecksRow.tsx';
import { ScriptRows } from './ScriptRows.tsx';
import { EditContext, type Form, SettingRow } from './SettingRow.tsx';
import {
  BackupsRow,
  ContactsRow,
  DataFoldersRow,
  DataRow,
  DependenciesRow,
  MasterKeyRow,
  ObjectivesRow,
  PausedRow,
  ReasonRows,
  SandboxRow,
  StandbyRow,
  TargetsRow,
} from './SettingRows.tsx';
import './settings.css';
import { REMOVE, ROWS } from './texts.ts';
import type { Fix } from '../../../../../electron/contract/prerequisites.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { CheckField } from '../../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { FORM } from '../../../components/texts.ts';
import { systemName } from '../../../wording.ts';
import { useAuthor } from './SettingDialog.tsx';

const ROW_OF_FIX: Partial<Record<Fix['action'], string>> = {
  'add-backup': ROWS.data,
  'add-sandbox': ROWS.sandbox,
  'choose-sandbox': ROWS.sandbox,
};

interface Props {
  view: SystemView;
  /** All of the user's own systems. */
  systems: readonly SystemRow[];
  /** Opens the form for this action at once. */
  fix: Fix['action'] | undefined;
  onChanged(): void;
}

export function SettingsTab({ view, systems, fix, onChanged }: Props) {
  const { system, source } = view.row;
  const query = useQuery('system.settings', { system });
  useReloadOnHomeChange(query);
  const [saved, setSaved] = useState<SavedEdit | null>(null);
  if (query.result === null) return <ErrorMessage error={query.error} />;
  const { settings } = query.result;
  const onSaved = (result: SavedEdit): void => {
    setSaved(result);
    query.reload();
    onChanged();
  };
  const isEditable = view.fixed === null;
  const remove: Form = ({ onClose }) => <RemoveDialog system={system} onClose={onClose} />;
  return (
    <EditContext value={isEditable ? { systems: [system], onSaved, opened: fix && ROW_OF_FIX[fix] } : null}>
      <div className="settings-saved" role="status">
        {saved !== null && (
          <Notice tone={saved.signed && saved.warnings.length === 0 ? 'green' : 'amber'} shape="confirmed">
            {[describeSaved(saved.signed), ...saved.warnings].join(' ')}
          </Notice>
        )}
      </div>
      <ul className="card system-settings">
        <ObjectivesRow view={view} />
        <TargetsRow view={view} settings={settings} />
        {settings !== null && (
          <>
            <BackupsRow settings={settings} />
            <DataRow view={view} settings={settings} />
            <DataFoldersRow view={view} settings={settings} />
            <DependenciesRow row={view.row} systems={systems} />
            {source !== null && <MasterKeyRow settings={settings} />}
            <ChecksRow row={view.row} systems={systems} settings={settings} />
            {source !== null && <ScriptRows row={view.row} systems={systems} settings={settings} />}
            {source !== null && <PausedRow settings={settings} />}
            <ReasonRows view={view} settings={settings} />
            {source !== null && view.row.standby === undefined && <SandboxRow view={view} settings={settings} />}
            {view.can_have_standby === true && <StandbyRow view={view} />}
          </>
        )}
        <ContactsRow view={view} />
        {isEditable && (
          <SettingRow name={ROWS.remove} lines={[]} empty={REMOVE.summary} forms={{ [REMOVE.button]: remove }} />
        )}
      </ul>
    </EditContext>
  );
}

/** Says what removing a system deletes and keeps, and removes it. */
function RemoveDialog({ system, onClose }: { system: string; onClose(): void }) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const { result: removal, error } = useQuery('system.removal', { system });
  const author = useAuthor();
  const [isConfirmed, setConfirmed] = useState(false);
  const remove = useAction(async () => {
    await client.call('system.remove', { system, by: author.value });
    go({ screen: 'home' });
  });
  const described = removal && describeRemoval(removal);
  return (
    <>
      <FormDialog
        wide
        id={`remove ${system}`}
        title={REMOVE.title(systemName(system))}
        label={ROWS.remove}
        missing={firstMissing(
          [error === null, REMOVE.refused],
          [isConfirmed, REMOVE.needConsent],
          [author.value, FORM.needName],
        )}
        error={error}
        submit={remove}
        onClose={onClose}
      >
        {described !== null && (
          <>
            {described.effects.map((effect) => (
              <p key={effect} className="anywhere">
                {effect}
              </p>
            ))}
            {described.warnings.map((warning) => (
              <Notice key={warning} tone="amber">
                {warning}
              </Notice>
            ))}
            <CheckField label={REMOVE.consent} value={isConfirmed} onChange={setConfirmed} />
            <NameField {...author} />
          </>
        )}
      </FormDialog>
    </>
  );
}
