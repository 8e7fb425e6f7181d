import { Button } from './Buttons.tsx';
import { TextField, type TextFieldProps } from './Fields.tsx';
import { useAction, useEngine } from '../engine-context.ts';
import { FORM } from './texts.ts';

interface PathFieldProps extends TextFieldProps {
  folder?: boolean;
  /** Called instead of `onChange` when a path is selected in the file dialog. */
  onPick?(path: string): unknown;
}

/** A path input with a browse button. */
export function PathField({ folder = false, onPick, ...field }: PathFieldProps) {
  const { dialogs } = useEngine();
  const choose = useAction(async () => {
    const path = await dialogs.chooseOpen({ title: field.label, kinds: [], folder });
    if (path !== null) (onPick ?? field.onChange)(path);
  });
  return (
    <div className="field-row" data-holds="path">
      <TextField mono problem={choose.error?.message ?? null} {...field} />
      <Button tall label={FORM.browseFor(field.label)} onPress={choose.run}>
        {FORM.browse}
      </Button>
    </div>
  );
}
