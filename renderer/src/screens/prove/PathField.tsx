import { Button } from '../../components/Buttons.tsx';
import { TextField, type TextFieldProps } from '../../components/Fields.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { CHOOSE } from './texts.ts';

/** A path that is typed or chosen. */
export function PathField({ folder = false, ...field }: TextFieldProps & { folder?: boolean }) {
  const { dialogs } = useEngine();
  const choose = useAction(async () => {
    const path = await dialogs.chooseOpen({ title: field.label, kinds: [], folder });
    if (path !== null) field.onChange(path);
  });
  return (
    <div className="field-row">
      <TextField mono problem={choose.error?.message ?? null} {...field} />
      <Button tall label={CHOOSE.browseFor(field.label)} onPress={choose.run}>
        {CHOOSE.browse}
      </Button>
    </div>
  );
}
