/** Asks since when the systems are down and what happened, unless an open incident already says so. */
import { CheckField, TextField } from '../../components/Fields.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import { formatDayTime, systemName } from '../../wording.ts';
import { focusNextAnswer } from './answer-focus.ts';
import { IncidentStartField } from './IncidentStartField.tsx';
import type { DraftProps } from './start-draft.ts';
import { JOIN, OUTAGE, START } from './texts.ts';
import type { PreparedPlan } from './use-recovery-plan.ts';

type IncidentFieldsProps = DraftProps & { plan: PreparedPlan };

export function IncidentFields({ plan, draft, onChange }: IncidentFieldsProps) {
  const now = useNow();
  const { mode, outage, outlook, offered, incident } = plan;
  const known = incident?.what ?? (outlook.outage?.is_own === true ? outlook.outage.what : null);
  const attack = mode === 'live' && (
    <CheckField
      label={START.isAttack}
      value={draft.isAttack ?? outlook.is_attack}
      onChange={(isAttack) => onChange({ isAttack })}
    />
  );
  return (
    <section className="card incident-fields" aria-label={START.incident}>
      {plan.isOutageKept ? (
        <p>{OUTAGE.kept(Date.parse(plan.since), now)}</p>
      ) : (
        <IncidentStartField
          isCompact
          optional={mode !== 'live'}
          value={outage}
          onChange={(time) => onChange({ outage: time })}
          onEstimate={() => setTimeout(() => focusNextAnswer())}
        />
      )}
      {known !== null && <p className="t2 anywhere">{START.knownCause(known)}</p>}
      {known !== null && (draft.isAttack !== null || !outlook.is_attack) && attack}
      {known === null && (mode === 'live' || plan.systems.length > 1) && (
        <div className="what-happened">
          <TextField {...START.happened} value={draft.what} onChange={(what) => onChange({ what })} />
          {attack}
        </div>
      )}
      {offered !== undefined && mode !== 'live' && (
        <CheckField
          value={draft.joins}
          onChange={(joins) => onChange({ joins })}
          label={JOIN.label(<b className="med">{offered.title}</b>, formatDayTime(offered.outage_at, now))}
        />
      )}
      <EarlyStart plan={plan} draft={draft} onChange={onChange} />
    </section>
  );
}

/** A system of an open incident waits for its dependencies, unless the user gives a reason. */
function EarlyStart({ plan: { incident, systems }, draft, onChange }: IncidentFieldsProps) {
  const isSelected = (id: string): boolean => systems.some(({ runbook }) => runbook === id);
  const members = incident?.members ?? [];
  const lacking = members.flatMap((one) => (isSelected(one.runbook) ? one.lacking : []));
  const awaited = members.filter(({ runbook }) => lacking.includes(runbook) && !isSelected(runbook));
  return awaited.length === 0 ? null : (
    <div className="acks">
      <Notice tone="amber">{JOIN.notBack(awaited.map(({ system }) => systemName(system)))}</Notice>
      <TextField label={JOIN.reason} value={draft.despite} onChange={(despite) => onChange({ despite })} />
    </div>
  );
}
