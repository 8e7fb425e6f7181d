/** Inputs for the follow-up work of an incident. Each row becomes an action item. */
import type { OpenWork } from '../../../../../electron/contract/closing.ts';
import { Button } from '../../../components/Buttons.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { NameField } from '../../../components/NameField.tsx';
import { OPEN_WORK } from './texts.ts';

const MAX_COUNT = 12;

export function OpenWorkFields({
  owner,
  value,
  onChange,
}: {
  owner: string;
  value: OpenWork[];
  onChange(value: OpenWork[]): void;
}) {
  return (
    <fieldset className="stack tight">
      <legend className="label">{OPEN_WORK.title}</legend>
      {value.map((work, index) => {
        const put = (part: Partial<OpenWork>): void => onChange(value.with(index, { ...work, ...part }));
        return (
          <div key={index} className="seen">
            <TextField
              label={OPEN_WORK.what(index + 1)}
              autoFocus
              value={work.title}
              onChange={(title) => put({ title })}
            />
            <NameField label={OPEN_WORK.owner} value={work.owner} onChange={(name) => put({ owner: name })} />
          </div>
        );
      })}
      {value.length < MAX_COUNT && (
        <div className="row">
          <Button onPress={() => onChange([...value, OPEN_WORK.blank(owner)])}>{OPEN_WORK.add}</Button>
        </div>
      )}
    </fieldset>
  );
}
