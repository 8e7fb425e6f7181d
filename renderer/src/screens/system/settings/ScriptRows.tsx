/** The rows for the team's scripts that provision the new machines and switch DNS. */
import type { ScriptEdit } from '../../../../../electron/contract/check-edits.ts';
import { useState } from 'react';
import type { SystemRow } from '../../../../../electron/contract/home.ts';
import type { SystemSettings } from '../../../../../electron/contract/system-settings.ts';
import { ScriptPurpose } from '../../../../../electron/contract/rebuild.ts';
import { listForms } from '../../../../../electron/contract/team-scripts.ts';
import { PathField } from '../../../components/PathField.tsx';
import { ScriptFields, useScript } from './checks/ScriptFields.tsx';
import { type EditProps, SettingDialog } from './SettingDialog.tsx';
import { type Form, SettingRow } from './SettingRow.tsx';
import { CHECKS, ROWS, SCRIPTS } from './texts.ts';

interface FormProps extends EditProps {
  purpose: ScriptPurpose;
  /** The systems that can share the script. */
  others: readonly string[];
}

function ScriptForm({ purpose, others, ...dialog }: FormProps) {
  const script = useScript();
  const [rehearsal, setRehearsal] = useState('');
  const toEdit = (): ScriptEdit => ({
    systems: [...dialog.systems, ...script.form.systems],
    purpose,
    script: { ...script.take(), rehearsal: rehearsal.trim() || undefined },
  });
  return (
    <SettingDialog {...dialog} missing={script.missing} toEdit={toEdit}>
      <ScriptFields script={script} others={others} hint={SCRIPTS.hints[purpose]} othersLabel={SCRIPTS.others}>
        <div className="field">
          <PathField label={SCRIPTS.rehearsal.label} value={rehearsal} onChange={setRehearsal} />
          <span className="s12 t3">{SCRIPTS.rehearsal.hint}</span>
        </div>
      </ScriptFields>
    </SettingDialog>
  );
}

function RemoveForm({ purpose, name, ...dialog }: EditProps & { purpose: ScriptPurpose; name: string }) {
  const toEdit = (): ScriptEdit => ({ systems: [...dialog.systems], purpose, script: null });
  return (
    <SettingDialog {...dialog} title={SCRIPTS.removeTitle} label={SCRIPTS.removeTitle} toEdit={toEdit}>
      <p className="med anywhere">{name}</p>
      <p className="t2">{SCRIPTS.removeHelp}</p>
    </SettingDialog>
  );
}

interface Props {
  row: SystemRow;
  /** All of the user's own systems. */
  systems: readonly SystemRow[];
  settings: SystemSettings;
}

export function ScriptRows({ row, systems, settings }: Props) {
  const others = systems.flatMap(({ system, source }) => (system === row.system || source === null ? [] : system));
  return ScriptPurpose.options.map((purpose) => {
    const script = settings.scripts?.[purpose];
    const set: Form = (dialog) => <ScriptForm {...dialog} purpose={purpose} others={others} />;
    const remove: Form = (dialog) => <RemoveForm {...dialog} purpose={purpose} name={script?.script ?? ''} />;
    const programs = [...new Set(listForms(script).flatMap((form) => form.programs ?? []))];
    const notes = [SCRIPTS.rehearsed(script?.rehearsal?.script), programs.length > 0 ? CHECKS.programs(programs) : ''];
    return (
      <SettingRow
        key={purpose}
        name={ROWS[purpose]}
        lines={
          script === undefined
            ? []
            : [
                script.script,
                <span key="notes" className="t2">
                  {notes.join(' ')}
                </span>,
              ]
        }
        empty={SCRIPTS.none[purpose]}
        forms={script === undefined ? { [SCRIPTS.add]: set } : { [SCRIPTS.replace]: set, [SCRIPTS.remove]: remove }}
      />
    );
  });
}
