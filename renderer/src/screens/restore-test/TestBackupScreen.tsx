/** Runs a restore test: the backup picker, then the selected backup, then the progress. */
import { useState, useEffect } from 'react';
import { Page, PageHead, LoadingPage } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { ChosenBackup } from './ChosenBackup.tsx';
import { DropZone, useDroppedOrPastedBackup } from './DropZone.tsx';
import { CHOOSE, TESTING, STOP } from './texts.ts';
import { RestoreTests } from '../reports/RestoreTests.tsx';
import { TaskPage, useTask } from '../../components/LongTask.tsx';
import type { RestoreTestActivity } from '../../../../electron/contract/restore-test-methods.ts';
import { useNavigation } from '../../app/navigation.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useEngineEvents } from '../../engine-context.ts';

function ChooseBackup() {
  const [address, setAddress] = useState('');
  useDroppedOrPastedBackup();
  return (
    <Page className="prove">
      <PageHead title={CHOOSE.title} detail={CHOOSE.detail} />
      <DropZone />
      <div className="field-row">
        <TextField mono label={CHOOSE.address} placeholder={CHOOSE.example} value={address} onChange={setAddress} />
        <PrimaryButton
          id="open backup"
          label={CHOOSE.open}
          busy={address.trim() === ''}
          to={{ screen: 'prove', at: [address] }}
        />
      </div>
      <RestoreTests shown={20} />
    </Page>
  );
}

export function TestBackupScreen({ route }: ScreenProps<'prove'>) {
  if (route.progress === true) return <TestProgress />;
  const [at, ...others] = route.at ?? [];
  return at === undefined ? <ChooseBackup /> : <ChosenBackup first={{ ...route.source, at }} others={others} />;
}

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

/** Shows the progress of a restore test, then navigates to its result or explains why there is none. */
function TestProgress() {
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
