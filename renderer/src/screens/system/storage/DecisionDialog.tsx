/** Selects a backup for an item on a server's page, or edits the reason for its exclusion. */
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { useQuery } from '../../../engine-context.ts';
import { DATA } from '../../add-system/texts.ts';
import { AssignForm } from '../settings/BackupForms.tsx';
import type { EditProps } from '../settings/SettingDialog.tsx';
import { TextsForm } from '../settings/SettingForms.tsx';
import { STORAGE } from './texts.ts';

export interface Decision {
  action: 'select' | 'exclude' | 'change';
  id: string;
  name: string;
  reason?: string;
}

interface Props extends Pick<EditProps, 'onSaved' | 'onClose'> {
  system: string;
  decision: Decision;
}

export function DecisionDialog({ system, decision: { action, id, name, reason = '' }, ...dialog }: Props) {
  const query = useQuery('system.settings', action === 'select' ? { system } : null);
  if (action === 'select') {
    const settings = query.result?.settings;
    if (settings == null) return <ErrorMessage error={query.error} />;
    return <AssignForm {...dialog} systems={[system]} title={DATA.selectTitle(name)} settings={settings} first={id} />;
  }
  const [title, hint] = action === 'exclude' ? [DATA.excludeTitle(name), DATA.lackedHint] : [name, STORAGE.survives];
  const fields = [{ name: id, label: DATA.reason.label, hint, value: reason }];
  return <TextsForm {...dialog} systems={[system]} title={title} fields={fields} toEdit={(exclude) => ({ exclude })} />;
}
