/** Lists the systems that need the operator now, and those that will soon. */
import { useEffect, useRef } from 'react';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { stagesOfRun } from '../../../../electron/contract/run/stages.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { useNow } from '../../use-now.ts';
import { formatHourMinute } from '../../wording.ts';
import { comingStops } from '../run/stages/stage-steps.ts';
import { hasFailed, listHeld, listWaiting } from './members.ts';
import { describeHeld, describeMember, describeNeed, nameAsker, NEEDS } from './texts.ts';
import type { IncidentRuns } from './use-incident.ts';

const SHOWN_STOPS = 4;

interface NeedsListProps {
  incident: IncidentView;
  runs: IncidentRuns;
  shown: IncidentMember | undefined;
  onSelect(member: IncidentMember): void;
}

function Need({ incident, runs, member, shown, onSelect }: NeedsListProps & { member: IncidentMember }) {
  const card = useRef<HTMLButtonElement>(null);
  const isShown = member === shown;
  useEffect(() => {
    if (isShown) card.current?.scrollIntoView({ block: 'nearest' });
  }, [isShown]);
  const tone = hasFailed(member) ? 'red' : 'amber';
  const held = listHeld(incident, member);
  return (
    <button
      ref={card}
      type="button"
      className={`need c-${tone}`}
      aria-pressed={isShown}
      onClick={() => onSelect(member)}
    >
      <Glyph tone={tone} size={24} />
      <b className="cut">{nameAsker(member)}</b>
      <span className="tx med nw">{describeNeed(member, runs.get(member.run?.id ?? '')?.view)}</span>
      <span className="what few-lines t2">{describeMember(incident, member)}</span>
      {held.length > 0 && <span className={tone === 'red' ? 'what tx' : 'what t3'}>{describeHeld(held)}</span>}
    </button>
  );
}

function ComingStops({ runs }: Pick<NeedsListProps, 'runs'>) {
  const now = useNow();
  const stops = [...runs.values()]
    .filter(({ view }) => view.state === 'running')
    .flatMap(({ view }) =>
      comingStops(stagesOfRun(view, now), true)
        .filter(({ step }) => step.state === 'pending')
        .slice(0, 1)
        .map((stop) => ({ ...stop, view })),
    )
    .sort((a, b) => a.at - b.at);
  if (stops.length === 0) return null;
  return (
    <section className="upcoming">
      <h2 className="label">{NEEDS.upcoming}</h2>
      {stops.slice(0, SHOWN_STOPS).map(({ view, title, at }) => (
        <p key={view.id} className="row">
          <span className="t3 tn">{formatHourMinute(Math.max(at, now))}</span>
          <span className="cut">{NEEDS.stop(view.system, title)}</span>
        </p>
      ))}
    </section>
  );
}

export function NeedsList(props: NeedsListProps) {
  const { incident, runs } = props;
  const isInterrupted = incident.needs_resume === true;
  const waiting = isInterrupted ? [] : listWaiting(incident);
  return (
    <nav className="needs" aria-label={NEEDS.label}>
      <h2 aria-live="polite">{isInterrupted ? NEEDS.label : NEEDS.title(waiting.length)}</h2>
      {waiting.length === 0 && <p className="t2">{isInterrupted ? NEEDS.resumeFirst : NEEDS.none}</p>}
      {waiting.map((member) => (
        <Need key={member.runbook} {...props} member={member} />
      ))}
      {!isInterrupted && <ComingStops runs={runs} />}
    </nav>
  );
}
