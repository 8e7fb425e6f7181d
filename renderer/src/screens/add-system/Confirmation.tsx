import type { ReactNode } from 'react';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import { useNavigation } from '../../app/navigation.ts';
import type { Route } from '../../app/route.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useCall } from '../../engine-context.ts';
import { ADD_SYSTEM } from './texts.ts';
import { TaskCard, useTask } from '../../components/LongTask.tsx';

interface Props extends Pick<AddView, 'error'> {
  isBusy: boolean;
  summary: ReactNode;
  cancelTo?: Route;
  /** The primary button. */
  children: ReactNode;
}

export function Confirmation({ isBusy, error, summary, cancelTo = { screen: 'home' }, children }: Props) {
  const { go } = useNavigation();
  const task = useTask('proposal');
  const close = useCall('add.close', {}, () => go(cancelTo));
  return (
    <div className="add-foot">
      <ErrorMessage error={error} />
      {!isBusy ? (
        <div className="row">
          <div className="grow">{summary}</div>
          <Button tall look="quiet" onPress={close.run}>
            {ADD_SYSTEM.cancel}
          </Button>
          {children}
        </div>
      ) : (
        <TaskCard task={task} />
      )}
    </div>
  );
}
