/**
 * Shows an incident's systems and their attempts. Without an incident ID, it offers to open a multi-system incident.
 */
import type { ScreenProps } from '../../app/route.ts';
import { useState } from 'react';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { OpenIncidentDialog } from './IncidentDialogs.tsx';
import '../run/run.css';
import '../start/start.css';
import './incident.css';
import { OpenedIncident } from './OpenedIncident.tsx';
import { OtherIncidents } from './OtherIncidents.tsx';
import { INCIDENT, LOADING } from './texts.ts';

export function IncidentScreen({ route: { id: chosen } }: ScreenProps<'incident'>) {
  const list = useQuery('incident.list', {});
  const { reload } = list;
  useReloadOnHomeChange(list);
  const { go } = useNavigation();
  const [opening, setOpening] = useState(false);
  const all = list.result?.incidents ?? [];
  const view = all.find(({ id }) => id === chosen);
  const shown = (of: IncidentView): void => {
    go({ screen: 'incident', id: of.id });
    setOpening(false);
  };
  const others = all.filter(({ id, state }) => id !== chosen && state === 'open');
  if (view !== undefined) return <OpenedIncident key={view.id} view={view} others={others} onChanged={reload} />;
  if (chosen !== null && list.result === null) return <LoadingPage texts={LOADING} error={list.error} />;
  return (
    <Page>
      <PageHead title={INCIDENT.title} detail={INCIDENT.introduction}>
        <PrimaryButton id="open incident" label={INCIDENT.openIncident} onPress={() => setOpening(true)} />
      </PageHead>
      <ErrorMessage error={list.error} />
      {others.length > 0 && <OtherIncidents incidents={others} />}
      {opening && <OpenIncidentDialog onOpened={shown} onClose={() => setOpening(false)} />}
    </Page>
  );
}
