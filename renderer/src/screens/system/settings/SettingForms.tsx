/** The forms of the settings that consist of a few fields. */
import { useState } from 'react';
import { WITHOUT_SANDBOX } from '../../../../../electron/contract/add-system.ts';
import type { SystemEdit } from '../../../../../electron/contract/system-settings.ts';
import { CheckField, memberOf, TextField } from '../../../components/Fields.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { MasterKeyFields, SandboxFields } from '../../add-system/SettingsCard.tsx';
import { type EditProps, SettingDialog, type SettingProps } from './SettingDialog.tsx';
import { EDIT } from './texts.ts';

export interface TextSetting {
  name: string;
  label: string;
  value: string;
  hint?: string;
  /** Once it is set, it cannot be cleared. */
  required?: boolean;
}

interface TextsProps extends EditProps {
  help?: string;
  fields: readonly TextSetting[];
  toEdit(changed: Record<string, string>): SystemEdit;
  /** Lets the user add a field by entering its name here. */
  other?: Pick<TextSetting, 'label' | 'hint'> | undefined;
}

export function TextsForm({ help, fields: known, other, toEdit, ...dialog }: TextsProps) {
  const [added, setAdded] = useState('');
  const isNew = added !== '' && known.every(({ name }) => name !== added.trim());
  const extra: TextSetting[] = isNew ? [{ name: added.trim(), label: EDIT.reason, value: '' }] : [];
  const fields = [...known, ...extra];
  const [typed, setTyped] = useState<ReadonlyMap<string, string>>(new Map());
  const changed = [...typed].filter(([name, value]) =>
    fields.some((field) => field.name === name && field.value !== value),
  );
  const cleared = fields.find(
    ({ name, value, required }) => required === true && value !== '' && typed.get(name)?.trim() === '',
  );
  const input = ({ name, ...field }: TextSetting) => (
    <TextField
      key={name}
      {...field}
      value={typed.get(name) ?? field.value}
      onChange={(value) => setTyped(new Map(typed).set(name, value))}
      autoFocus={name === known[0]?.name}
    />
  );
  return (
    <SettingDialog
      {...dialog}
      isChanged={changed.length > 0}
      missing={cleared && EDIT.needValue(cleared.label)}
      toEdit={() => toEdit(Object.fromEntries(changed))}
    >
      {help !== undefined && <p className="t2">{help}</p>}
      {known.map(input)}
      {other !== undefined && <TextField {...other} mono value={added} onChange={setAdded} />}
      {extra.map(input)}
    </SettingDialog>
  );
}

interface ListProps extends EditProps {
  help: string;
  field: 'depends_on' | 'paused';
  options: readonly string[];
  current: string[];
  labelOf?(option: string): string;
}

export function ListForm({ help, field, options, current, labelOf = String, ...dialog }: ListProps) {
  const [chosen, setChosen] = useState(current);
  const isChanged = chosen.length !== current.length || chosen.some((name) => !current.includes(name));
  return (
    <SettingDialog {...dialog} isChanged={isChanged} toEdit={() => ({ [field]: chosen })}>
      <p className="t2">{help}</p>
      <div className="row wrap" role="group" aria-label={dialog.title}>
        {[...new Set(options)].sort().map((name) => (
          <CheckField key={name} label={labelOf(name)} {...memberOf(chosen, name, setChosen)} />
        ))}
      </div>
    </SettingDialog>
  );
}

export function MasterKeyForm({ settings, ...dialog }: SettingProps) {
  const [key, setKey] = useState(settings.master_key);
  const missing = firstMissing([key === null || 'secret' in key || key.none, EDIT.needReason]);
  return (
    <SettingDialog
      {...dialog}
      isChanged={key !== settings.master_key}
      missing={missing}
      toEdit={() => ({ master_key: key })}
    >
      <MasterKeyFields secrets={settings.secrets} value={key} onChange={setKey} />
    </SettingDialog>
  );
}

export function SandboxClusterForm({
  cluster,
  ...dialog
}: EditProps & { cluster: NonNullable<SettingProps['settings']['cluster']> }) {
  const [value, setValue] = useState({ sandbox: cluster.sandbox, sandbox_registry: cluster.registry });
  const { sandbox: context, sandbox_registry: registry } = value;
  return (
    <SettingDialog
      {...dialog}
      isChanged={context !== cluster.sandbox || registry !== cluster.registry}
      toEdit={() => ({ sandbox_cluster: { context, registry } })}
    >
      <SandboxFields
        kubeconfig={cluster.kubeconfig}
        production={cluster.context}
        without={WITHOUT_SANDBOX}
        value={value}
        onChange={setValue}
      />
    </SettingDialog>
  );
}
