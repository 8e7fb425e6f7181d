import { useState } from 'react';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { NightlyDialog } from '../laptop/NightlyDialog.tsx';
import { NIGHTLY } from '../laptop/texts.ts';

export function NightlyNotice() {
  const timer = useQuery('timer.view', {});
  const [isEditing, setEditing] = useState(false);
  useReloadOnHomeChange(timer);
  if (timer.result === null) return <ErrorMessage error={timer.error} />;
  const { schedule, settings } = timer.result;
  return (
    <Notice tone={schedule?.warnings.length === 0 ? 'green' : 'amber'}>
      {schedule === null ? NIGHTLY.notScheduled : NIGHTLY.isSet(settings.at, schedule)}{' '}
      <button type="button" className="plain link" onClick={() => setEditing(true)}>
        {NIGHTLY.configure}
      </button>
      {schedule?.warnings.map((warning) => (
        <p key={warning} className="anywhere">
          {warning}
        </p>
      ))}
      {isEditing && <NightlyDialog onClose={() => setEditing(false)} />}
    </Notice>
  );
}
