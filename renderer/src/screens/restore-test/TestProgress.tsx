/** Shows the progress of a restore test, then navigates to its result or explains why there is none. */
import { TaskPage, useTask } from '../../components/LongTask.tsx';
import { useEffect, useState } from 'react';
import type { RestoreTestActivity } from '../../../../electron/contract/restore-test-methods.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { useNavigation } from '../../app/navigation.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useEngineEvents } from '../../engine-context.ts';
import { TESTING, STOP } from './texts.ts';

function Ended({ activity: { task, source, proof, error, was_stopped } }: { activity: RestoreTestActivity }) {
  const { go } = useNavigation();
  useQuery('prove.dismiss', {});
  const result = error === null && !was_stopped ? proof : null;
  useEffect(() => {
    if (result !== null) go({ screen: 'proof', id: result });
  }, [go, result]);
  if (result !== null) return null;
  return (
    <Page className="prove">
      <PageHead {...(was_stopped ? STOP.stopped : { title: TESTING.failed[task] })}>
        <PrimaryButton
          id="back to backup"
          label={TESTING.back}
          to={
            task === 'restore' || proof === null
              ? { screen: 'prove', at: [source.at], source }
              : { screen: 'proof', id: proof }
          }
        />
      </PageHead>
      <ErrorMessage error={error} />
    </Page>
  );
}

export function TestProgress() {
  const query = useQuery('prove.activity', {});
  useEngineEvents(({ event }) => event === 'prove.changed' && query.reload());
  const activity = query.result?.activity;
  const task = useTask('restore');
  // Keep the result in local state, because the engine discards it once it has been shown.
  const [ended, setEnded] = useState<RestoreTestActivity | null>(null);
  if (ended === null && activity?.state === 'ended') setEnded(activity);
  if (ended !== null) return <Ended activity={ended} />;
  if (task !== undefined)
    return (
      <Page className="prove">
        <TaskPage task={task} />
      </Page>
    );
  if (activity !== null) return <LoadingPage texts={TESTING.loading} error={query.error} />;
  return (
    <Page>
      <PageHead {...TESTING.interrupted}>
        <PrimaryButton id="choose backup" label={TESTING.chooseAgain} to={{ screen: 'prove' }} />
      </PageHead>
    </Page>
  );
}
