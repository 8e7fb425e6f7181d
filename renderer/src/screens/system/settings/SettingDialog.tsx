/** The one dialog in which a setting is edited. It saves the edit, and records who made it. */
import { TaskCard, useTask } from '../../../components/LongTask.tsx';
import { type ReactNode } from 'react';
import type { BackupChoice } from '../../../../../electron/contract/add-system.ts';
import type { SavedEdit, SystemEdit, SystemSettings } from '../../../../../electron/contract/system-settings.ts';
import type { CheckEdit, ScriptEdit } from '../../../../../electron/contract/check-edits.ts';
import { hasOpenChecks, summariseHealth } from '../../../../../electron/contract/health-results.ts';
import { firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { NameField, usePeopleNames, useYourName } from '../../../components/NameField.tsx';
import { FORM } from '../../../components/texts.ts';
import { useAction, useEngine } from '../../../engine-context.ts';
import { CHECKS, EDIT } from './texts.ts';

export interface EditProps {
  title: string;
  /** The ids of the systems that get the change. */
  systems: readonly string[];
  onSaved(saved: SavedEdit): void;
  onClose(): void;
}

export type SettingProps = EditProps & { settings: SystemSettings };

interface Props extends EditProps {
  /** Called once for each attempt, so it can take a secret from its field. */
  toEdit(): SystemEdit | CheckEdit | ScriptEdit;
  /** Replaces "Save changes". */
  label?: string;
  isChanged?: boolean;
  missing?: string | undefined;
  onChoices?(choices: BackupChoice[]): void;
  children: ReactNode;
}

export function useAuthor() {
  const people = usePeopleNames();
  const [value, onChange] = useYourName(people.length === 1 ? people.join('') : '');
  return { value, onChange };
}

export function SettingDialog(props: Props) {
  const { title, systems, toEdit, isChanged = true, missing, onChoices, onSaved, onClose } = props;
  const { client } = useEngine();
  const author = useAuthor();
  const task = useTask('edit');
  const saveChecks = async (edit: CheckEdit): Promise<SavedEdit> => {
    const variables = edit.add !== undefined && 'script' in edit.add ? edit.add.script.variables : [];
    try {
      const { signed, warnings, production } = await client.call('system.edit-checks', { by: author.value, edit });
      const summary = summariseHealth(production);
      return { signed, warnings: hasOpenChecks(summary) ? [CHECKS.onProduction(summary), ...warnings] : warnings };
    } finally {
      for (const { value } of variables) value.fill(0);
    }
  };
  const saveScript = async (edit: ScriptEdit): Promise<SavedEdit> => {
    try {
      return await client.call('system.edit-script', { by: author.value, edit });
    } finally {
      for (const { value } of edit.script?.variables ?? []) value.fill(0);
    }
  };
  const save = useAction(async () => {
    const edit = toEdit();
    if ('purpose' in edit) return onSaved(await saveScript(edit));
    if ('systems' in edit) return onSaved(await saveChecks(edit));
    const results: SavedEdit[] = [];
    try {
      for (const system of systems) {
        const { choices, ...saved } = await client.call('system.edit', { system, by: author.value, edit });
        if (choices !== undefined) return onChoices?.(choices);
        results.push(saved);
      }
    } finally {
      edit.check_token?.fill(0);
      edit.assign?.passphrase?.fill(0);
    }
    onSaved({ signed: results.every(({ signed }) => signed), warnings: results.flatMap(({ warnings }) => warnings) });
  });
  const cancel = (): void => {
    if (task !== undefined) void client.call('task.cancel', { task: task.id });
    onClose();
  };
  return (
    <>
      <FormDialog
        wide
        title={title}
        id={title}
        label={props.label ?? EDIT.save}
        missing={missing ?? firstMissing([isChanged, EDIT.unchanged], [author.value, FORM.needName])}
        submit={save}
        onClose={cancel}
      >
        {props.children}
        <NameField {...author} />
        {task !== undefined && task.stages.length > 0 && <TaskCard task={task} />}
      </FormDialog>
    </>
  );
}
