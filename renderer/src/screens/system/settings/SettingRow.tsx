/** One row of the settings: its name, its value, and the buttons that open its forms. */
import { createContext, type ReactNode, use, useState } from 'react';
import { Button } from '../../../components/Buttons.tsx';
import type { EditProps } from './SettingDialog.tsx';
import { EDIT } from './texts.ts';

interface Editing extends Pick<EditProps, 'systems' | 'onSaved'> {
  /** The name of the row whose first form starts open. */
  opened: string | undefined;
}

/** Null if the system's files cannot be edited here. */
export const EditContext = createContext<Editing | null>(null);

export type Form = (props: EditProps) => ReactNode;

interface Props {
  name: string;
  /** Keyed by the label of the button. */
  forms: Readonly<Record<string, Form>>;
  lines: readonly ReactNode[];
  /** Shown if there are no lines. */
  empty?: string;
  /** Shown below, across the whole row. */
  children?: ReactNode;
}

export function SettingRow({ name, forms, lines, empty = EDIT.none, children }: Props) {
  const editing = use(EditContext);
  const [open, setOpen] = useState(editing?.opened === name ? 0 : null);
  const close = (): void => setOpen(null);
  const onSaved: EditProps['onSaved'] = (saved) => {
    close();
    editing?.onSaved(saved);
  };
  const shown = lines.filter(Boolean);
  const form = open === null ? undefined : Object.values(forms)[open];
  return (
    <li aria-label={name}>
      <h2>{name}</h2>
      <div className="anywhere">
        {shown.length === 0 && <p className="t3">{empty}</p>}
        {shown.map((line, index) => (
          <div key={index}>{line}</div>
        ))}
      </div>
      {editing !== null && (
        <div className="row">
          {Object.keys(forms).map((label, index) => (
            <Button key={index} label={EDIT.buttonOf(label, name)} onPress={() => setOpen(index)}>
              {label}
            </Button>
          ))}
          {form?.({ title: name, systems: editing.systems, onSaved, onClose: close })}
        </div>
      )}
      {children}
    </li>
  );
}
