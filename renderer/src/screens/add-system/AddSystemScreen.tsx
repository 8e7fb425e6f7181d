/** Adds the systems of a server, a cluster, a file or a restore test: the source, then the proposal, then the result. */
import { TaskPage, useTask } from '../../components/LongTask.tsx';
import { useState } from 'react';
import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';
import { LoadingPage, Page } from '../../app/Page.tsx';
import type { ScreenParams, ScreenProps } from '../../app/route.ts';
import { useEngineEvents, useQuery } from '../../engine-context.ts';
import './add-system.css';
import { AddedPage } from './AddedPage.tsx';
import { ProposalForm } from './ProposalForm.tsx';
import { ScanQuestions, SourceForm } from './SourceForm.tsx';
import { ADD_SYSTEM } from './texts.ts';
import { AnswersForm } from './AnswersForm.tsx';
import { AddRunbooks } from '../runbooks/AddRunbooks.tsx';

export function AddSystemScreen({ route }: ScreenProps<'add-system'>) {
  const query = useQuery('add.view', {});
  useEngineEvents(({ event }) => event === 'add.changed' && query.reload());
  const view = query.result;
  // The start page's data may be from before the first check, so the verdicts are requested once that has ended.
  const home = useQuery('home.view', view?.added == null || view.is_working ? null : {}).result;
  const task = useTask('add');
  // What is left from another system is not shown, but work in progress always is.
  const [leftOver, setLeftOver] = useState<string | null>(null);
  if (route.runbooks !== undefined) return <AddRunbooks paths={route.runbooks} />;
  if (view === null) return <LoadingPage texts={ADD_SYSTEM} error={query.error} />;
  if (leftOver === null) setLeftOver(isLeftOver(view, route) ? JSON.stringify(view) : '');
  const isHidden = leftOver === null || leftOver === JSON.stringify(view);
  const { proposal, added } = view;
  const test = isHidden || (view.request ?? view.test) === null ? route.test : view.test;
  const shown = isHidden ? { ...view, request: null, error: null } : view;
  return (
    <Page className="add-system">
      <Breadcrumbs current={ADD_SYSTEM.title} />
      {task !== undefined && <TaskPage task={task} />}
      {/* The form keeps its input, in case the task fails. */}
      <div className={task === undefined ? 'add-form' : 'add-form is-away'}>
        {!isHidden && added !== null ? (
          !view.is_working && <AddedPage view={view} added={added} systems={home?.systems ?? []} />
        ) : !isHidden && proposal !== null ? (
          <ProposalForm view={view} proposal={proposal} onStarted={query.reload} />
        ) : test != null ? (
          <AnswersForm test={test} view={shown} onStarted={query.reload} />
        ) : (
          <SourceForm route={route} view={shown} onStarted={query.reload} />
        )}
      </div>
      {!isHidden && <ScanQuestions view={view} onStarted={query.reload} />}
    </Page>
  );
}

function isLeftOver(
  { is_working: isWorking, added, request, test }: AddView,
  route: ScreenParams['add-system'],
): boolean {
  const { name = '', login, template } = route;
  if (isWorking || route.isResumed === true || (request ?? test) === null) return false;
  if (request === null || route.test !== undefined) return added !== null || route.test !== test;
  const isOtherServer = login !== undefined && login.from !== request.from;
  const isOtherTemplate = template !== undefined && template !== request.template;
  return added !== null || isOtherServer || isOtherTemplate || request.name !== name;
}
