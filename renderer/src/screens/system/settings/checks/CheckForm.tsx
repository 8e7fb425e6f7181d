/** The one form that adds a health check of any kind, and edits a direct one. */
import { useState } from 'react';
import type { CheckEdit, CheckListing } from '../../../../../../electron/contract/check-edits.ts';
import {
  type CheckKind,
  checkProblem,
  isSameCheck,
  NO_CHECK,
} from '../../../../../../electron/contract/check-settings.ts';
import type { SystemRow } from '../../../../../../electron/contract/home.ts';
import type { SystemEdit, SystemSettings } from '../../../../../../electron/contract/system-settings.ts';
import { CheckField, SelectField, TextField, usePassphrase } from '../../../../components/Fields.tsx';
import { firstMissing, useForm } from '../../../../components/FormDialog.tsx';
import { DirectCheckFields } from '../../../add-system/HealthCheckFields.tsx';
import { SettingDialog, type SettingProps } from '../SettingDialog.tsx';
import { EDIT, NEW_CHECK } from '../texts.ts';
import { type ClientKind, NO_CLIENT_FIELDS, toClientCheck } from './client-check.ts';
import { ClientCheckFields } from './ClientCheckFields.tsx';
import { ScriptFields, useScript } from './ScriptFields.tsx';

type DirectKind = Exclude<CheckKind, 'none'>;
type Kind = DirectKind | ClientKind | 'script';

const FROM_CLIENT: readonly Kind[] = ['client-page', 'protocol', 'dns', 'script'];

const isDirect = (kind: Kind): kind is DirectKind => !FROM_CLIENT.includes(kind);

interface Props extends SettingProps {
  row: Pick<SystemRow, 'source'>;
  /** The systems that can share a script. */
  others: readonly string[];
  edited?: CheckListing;
}

/** What the dialog needs to save the selected kind. */
interface Saving {
  missing: string | undefined;
  isChanged?: boolean;
  toEdit(): SystemEdit | CheckEdit;
}

/** Without a baseline, only a direct check that finds the data can make the system Ready. */
function chooseKind({ check: { check }, has_baseline: isCompared }: SystemSettings, kinds: readonly Kind[]): Kind {
  if (!kinds.includes('client-page')) return check === 'none' ? 'page' : check;
  return check === 'none' && !isCompared ? 'page' : 'client-page';
}

export function CheckForm({ row, settings, others, edited, ...dialog }: Props) {
  const isEdit = edited !== undefined;
  // A new check is the first direct one if there is none yet.
  const isFirst = edited === settings.checks.find(({ position }) => position === 'direct');
  const shown = edited?.settings ?? NO_CHECK;
  const directKinds = settings.check_kinds.filter((one) => one !== 'none');
  const kinds = [...(isEdit || row.source === null ? [] : FROM_CLIENT), ...directKinds];
  const [kind, setKind] = useState(chooseKind(isEdit ? { ...settings, check: shown } : settings, kinds));
  const [typedName, setName] = useState(edited?.title ?? '');
  const [safe, setSafe] = useState(false);
  const direct = useForm(shown);
  const client = useForm(NO_CLIENT_FIELDS);
  const script = useScript();
  const token = usePassphrase();
  const name = typedName.trim() || undefined;
  const systems = [...dialog.systems];
  // Only the first direct check can send a token, and has its text verified against the backups.
  const isMain = isDirect(kind) && isFirst;
  const isSearched = isMain && kind === 'page' && direct.form.text !== '' && settings.services.length > 0;
  const databases = settings.sql_databases.map(({ id, name: label }) => ({ value: id, label }));

  function saveDirect(selected: DirectKind): Saving {
    const check = { ...direct.form, check: selected };
    if (!isMain) {
      const ids = databases.map(({ value }) => value);
      const missing = checkProblem(check, ids) ?? firstMissing([typedName, NEW_CHECK.needName]);
      return { missing, toEdit: () => ({ systems, add: { direct: check, name: typedName, replaces: edited?.title } }) };
    }
    const hasToken = token.isTyped && selected === 'page' && check.auth !== null;
    return {
      missing: undefined,
      isChanged: !isSameCheck(check, settings.check) || hasToken || settings.is_check_unverified,
      toEdit: () => ({ check, check_token: hasToken ? new TextEncoder().encode(token.take()) : undefined }),
    };
  }

  function saveFromClient(selected: ClientKind | 'script'): Saving {
    if (selected === 'script') {
      const toEdit = (): CheckEdit => ({
        systems: [...systems, ...script.form.systems],
        add: { script: { ...script.take(), name, safe } },
      });
      return { missing: script.missing, toEdit };
    }
    const check = toClientCheck(selected, client.form, { name, safe });
    if (typeof check === 'string') return { missing: check, toEdit: () => ({ systems }) };
    return { missing: undefined, toEdit: () => ({ systems, add: { client: check } }) };
  }

  // The fields of a script's variables lose their values when they are hidden.
  const selectKind = (selected: Kind): void => {
    script.forgetValues();
    setKind(selected);
  };
  const isTaken = settings.checks.some(({ title }) => title === name && title !== edited?.title);
  return (
    <SettingDialog {...dialog} {...(isDirect(kind) ? saveDirect(kind) : saveFromClient(kind))}>
      <SelectField
        label={NEW_CHECK.kind}
        hint={isSearched ? EDIT.textIsSearched : isDirect(kind) ? NEW_CHECK.direct : NEW_CHECK.fromClient}
        options={kinds.map((value) => ({ value, label: NEW_CHECK.kinds[value] }))}
        value={kind}
        onChange={selectKind}
      />
      {isDirect(kind) ? (
        <DirectCheckFields
          databases={databases}
          value={{ ...direct.form, check: kind }}
          onChange={direct.put}
          token={isMain ? token.field : null}
        />
      ) : kind === 'script' ? (
        <ScriptFields script={script} others={others} />
      ) : (
        <ClientCheckFields {...client} kind={kind} />
      )}
      {!isMain && (
        <TextField
          label={NEW_CHECK.name.label}
          hint={isTaken ? NEW_CHECK.nameTaken : NEW_CHECK.name.hint}
          value={typedName}
          onChange={setName}
        />
      )}
      {!isDirect(kind) && <CheckField label={NEW_CHECK.safe} value={safe} onChange={setSafe} />}
      {isMain && <p className="s13 t2">{EDIT.needsRehearsal}</p>}
    </SettingDialog>
  );
}
