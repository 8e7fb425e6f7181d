/** The five-question debrief at the end of a run. Its event type is `run.hot-wash`. */
import { useState } from 'react';
import {
  HOT_WASH_PARTS,
  HOT_WASH_QUESTIONS,
  type HotWash,
  type RecordedHotWash,
} from '../../../../electron/contract/after-action.ts';
import { formatUtcDateTime } from '../../../../electron/contract/wording.ts';
import { TextArea } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { DEBRIEF } from './texts.ts';

export function HotWashDialog({
  run,
  before,
  onClose,
}: {
  run: string;
  before: RecordedHotWash | null;
  onClose(said: boolean): void;
}) {
  const [said, setSaid] = useState<HotWash>(before?.said ?? {});
  const [by, setBy] = useYourName();
  const words: HotWash = Object.fromEntries(
    HOT_WASH_PARTS.flatMap((part) => ((said[part] ?? '').trim() === '' ? [] : [[part, said[part]]])),
  );
  const record = useCall('run.say-hot-wash', { run, by, said: words }, () => onClose(true));
  const missing = firstMissing([Object.keys(words).length !== 0, DEBRIEF.needAnswer], [by, FORM.needName]);
  return (
    <FormDialog
      title={DEBRIEF.title}
      wide
      onClose={() => onClose(false)}
      id={`hot-wash ${run}`}
      label={DEBRIEF.submit(before === null)}
      missing={missing}
      submit={record}
    >
      <p className="t2">
        {before === null ? DEBRIEF.introduction : DEBRIEF.recordedBy(before.by, formatUtcDateTime(before.at))}
      </p>
      {HOT_WASH_PARTS.map((part, index) => (
        <TextArea
          key={part}
          label={HOT_WASH_QUESTIONS[part]}
          rows={2}
          autoFocus={index === 0}
          value={said[part] ?? ''}
          onChange={(text) => setSaid((old) => ({ ...old, [part]: text }))}
        />
      ))}
      <NameField run={run} value={by} onChange={setBy} />
    </FormDialog>
  );
}
