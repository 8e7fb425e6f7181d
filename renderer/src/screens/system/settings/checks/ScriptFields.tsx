/** The fields of a script: its path, files, variables and the other systems that it uses. */
import { createRef, type ReactNode, type RefObject, useState } from 'react';
import type { NewScript } from '../../../../../../electron/contract/check-edits.ts';
import { Button } from '../../../../components/Buttons.tsx';
import { CheckField, memberOf, PassphraseField, takeBytes, TextField } from '../../../../components/Fields.tsx';
import { firstMissing, useForm } from '../../../../components/FormDialog.tsx';
import { PathField } from '../../../../components/PathField.tsx';
import { systemName } from '../../../../wording.ts';
import { EDIT, NEW_CHECK } from '../texts.ts';

/** Its value stays in its field, like any secret. */
interface Variable {
  id: string;
  name: string;
  source: RefObject<HTMLInputElement | null>;
  isTyped: boolean;
}

export function useScript() {
  const { form, put, field } = useForm<{ path: string; files: string[]; systems: string[] }>({
    path: '',
    files: [],
    systems: [],
  });
  const [variables, setVariables] = useState<Variable[]>([]);
  const forgetValues = (): void => setVariables((old) => old.map((one) => ({ ...one, isTyped: false })));
  const take = (): Pick<NewScript, 'path' | 'files' | 'variables'> => {
    forgetValues();
    return {
      path: form.path.trim(),
      files: form.files.flatMap((file) => file.trim() || []),
      variables: variables.map(({ name, source }) => ({ name: name.trim(), value: takeBytes(source) })),
    };
  };
  const isComplete = variables.every(({ name, isTyped }) => name.trim() !== '' && isTyped);
  const missing = firstMissing([form.path, NEW_CHECK.needScript], [isComplete, NEW_CHECK.needVariable]);
  return { form, put, field, variables, setVariables, forgetValues, take, missing };
}

interface Props {
  script: ReturnType<typeof useScript>;
  /** The systems that can share it. */
  others: readonly string[];
  hint?: string;
  othersLabel?: string;
  /** Shown below the script's path. */
  children?: ReactNode;
}

export function ScriptFields(props: Props) {
  const { others, hint = NEW_CHECK.results, othersLabel = NEW_CHECK.systems, children } = props;
  const { form, put, field, variables, setVariables } = props.script;
  const { files, systems } = form;
  const change = (id: string, changed: Partial<Variable>): void =>
    setVariables((old) => old.map((one) => (one.id === id ? { ...one, ...changed } : one)));
  const addVariable = (): void =>
    setVariables([...variables, { id: crypto.randomUUID(), name: '', source: createRef(), isTyped: false }]);
  return (
    <>
      <div className="field">
        <PathField label={NEW_CHECK.script} {...field('path')} />
        <span className="s12 t3">{hint}</span>
      </div>
      {children}
      {files.map((file, index) => (
        <PathField
          key={index}
          label={NEW_CHECK.file(index + 1)}
          autoFocus
          value={file}
          onChange={(path) => put({ files: files.with(index, path) })}
        />
      ))}
      {variables.map(({ id, name, source }, index) => (
        <div key={id} className="field-row">
          <TextField
            label={NEW_CHECK.variable(index + 1)}
            autoFocus
            mono
            value={name}
            onChange={(typed) => change(id, { name: typed })}
          />
          <PassphraseField
            label={NEW_CHECK.value(index + 1)}
            source={source}
            onPresence={(isTyped) => change(id, { isTyped })}
          />
          <Button
            tall
            label={EDIT.buttonOf(NEW_CHECK.remove, NEW_CHECK.variable(index + 1))}
            onPress={() => setVariables(variables.filter((one) => one.id !== id))}
          >
            {NEW_CHECK.remove}
          </Button>
        </div>
      ))}
      <div className="row">
        <Button onPress={() => put({ files: [...files, ''] })}>{NEW_CHECK.addFile}</Button>
        <Button onPress={addVariable}>{NEW_CHECK.addVariable}</Button>
        <span className="s12 t3 grow">{NEW_CHECK.stored}</span>
      </div>
      {others.length > 0 && (
        <div className="field" role="group" aria-label={othersLabel}>
          <span className="label">{othersLabel}</span>
          <div className="row wrap">
            {others.map((id) => (
              <CheckField key={id} label={systemName(id)} {...memberOf(systems, id, (all) => put({ systems: all }))} />
            ))}
          </div>
        </div>
      )}
    </>
  );
}
