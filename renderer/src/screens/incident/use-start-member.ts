import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { lastingChanges } from '../../../../electron/contract/keep-offers.ts';
import { useNavigation } from '../../app/navigation.ts';
import { recallValues } from '../start/param-values.ts';
import type { IncidentDialog } from './IncidentDialogs.tsx';
import type { IncidentRuns } from './use-incident.ts';

/** Starts a system manually. A new attempt keeps the parameters that were corrected in the previous one. */
export function useStartMember(incident: IncidentView, runs: IncidentRuns, onDialog: (dialog: IncidentDialog) => void) {
  const { start } = useNavigation();
  const { mode, members } = incident;
  const correctionsOf = ({ run }: IncidentMember): Record<string, string> => {
    const view = runs.get(run?.id ?? '')?.view;
    return Object.fromEntries(view === undefined ? [] : lastingChanges(view).map(({ name, now }) => [name, now]));
  };
  const openForm = (member: IncidentMember): void => {
    recallValues(member.runbook, mode, correctionsOf(member));
    start({ runbook: member.runbook, mode });
  };
  const begin = (member: IncidentMember): void => {
    // Several systems share one restore point, which the form would ask for again.
    if (member.is_planned !== true || members.length === 1) openForm(member);
    else if (incident.needs_resume === true) onDialog({ kind: 'resume' });
    else onDialog({ kind: 'start', member });
  };
  return { begin, openForm };
}
