import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { recallValues } from '../start/param-values.ts';
import type { IncidentDialog } from './IncidentDialogs.tsx';

/** Starts a system manually. A new attempt keeps the parameters that were corrected in the previous one. */
export function useStartMember(incident: IncidentView, onDialog: (dialog: IncidentDialog) => void) {
  const { start } = useNavigation();
  const { mode, members } = incident;
  const openForm = (member: IncidentMember): void => {
    recallValues(member.runbook, mode, member.corrections ?? {});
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
