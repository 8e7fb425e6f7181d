/** Fields for adding a run to an open incident, including warnings about dependencies that have not recovered. */
import type { MethodParams } from '../../../../electron/contract/methods.ts';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { formatDayTime, systemName } from '../../wording.ts';
import type { StartDraft } from './start-draft.ts';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { JOIN } from './texts.ts';

export interface IncidentMembership {
  incident: IncidentView;
  member: IncidentMember;
}

/** If a recovered system goes down again, that is a new incident. */
const isOver = ({ mode }: IncidentView, { state }: IncidentMember): boolean => mode === 'live' && state === 'recovered';

/** Returns null if no open incident in this mode includes the runbook. */
export function findIncidentMembership(
  incidents: readonly IncidentView[],
  runbook: string | null,
  mode: string,
): IncidentMembership | null {
  for (const incident of incidents) {
    const member = incident.members.find((one) => one.runbook === runbook);
    if (member !== undefined && incident.state === 'open' && incident.mode === mode && !isOver(incident, member))
      return { incident, member };
  }
  return null;
}

export function missingSystemNames({ incident: { members }, member: { lacking } }: IncidentMembership): string {
  return lacking.map((id) => systemName(members.find(({ runbook }) => runbook === id)?.system ?? id)).join(' and ');
}

/**
 * Returns the validation message for starting before the dependencies have recovered, or null if no input is missing.
 */
export function missingToJoin(
  part: IncidentMembership | null,
  { despite, by }: StartDraft,
  hasOperator: boolean,
): string | null {
  if (part === null || part.member.lacking.length === 0) return null;
  if (despite.trim() === '') return JOIN.needReason(missingSystemNames(part));
  return !hasOperator && by.trim() === '' ? JOIN.needName : null;
}

/** Converts the form to `run.start` parameters, omitting empty fields. */
export function toStartParams(
  { outage, what, despite, by, unsigned, notReady }: StartDraft,
  part: IncidentMembership | null,
): Partial<MethodParams<'run.start'>> {
  return {
    ...(part !== null || outage === '' || outage === null ? {} : { outage_at: outage }),
    ...(part === null ? {} : { incident: part.incident.id }),
    ...(part === null || part.member.lacking.length === 0
      ? {}
      : { despite_dependencies: despite, ...(by.trim() === '' ? {} : { by: by.trim() }) }),
    ...(what.trim() === '' ? {} : { what: what.trim().slice(0, 200) }),
    ...(unsigned === '' ? {} : { acknowledge_unsigned: unsigned }),
    ...(notReady === '' ? {} : { proceed_not_ready: notReady }),
  };
}

export function IncidentFields({
  part,
  draft,
  needsName,
  onChange,
}: {
  part: IncidentMembership;
  draft: StartDraft;
  needsName: boolean;
  onChange(part: Partial<StartDraft>): void;
}) {
  const now = useNow();
  const { incident, member } = part;
  return (
    <div className="acks">
      {incident.mode !== 'live' && (
        <CheckField
          value={draft.joins}
          onChange={(joins) => onChange({ joins })}
          label={JOIN.label(<b className="med">{incident.title}</b>, formatDayTime(incident.outage_at, now))}
        />
      )}
      {draft.joins && member.lacking.length > 0 && (
        <>
          <Notice tone="amber">
            {JOIN.notBack(systemName(member.system), missingSystemNames(part), member.lacking.length)}
          </Notice>
          <TextField label={JOIN.reason} value={draft.despite} onChange={(despite) => onChange({ despite })} />
          {needsName && <TextField label={JOIN.by} value={draft.by} onChange={(by) => onChange({ by })} />}
        </>
      )}
    </div>
  );
}
