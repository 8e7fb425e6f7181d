import { formatDuration } from '../../../../electron/contract/wording.ts';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { Button } from '../../components/Buttons.tsx';
import { Meter } from '../../components/Measures.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { formatMinutes, systemName } from '../../wording.ts';
import { MEMBER, describeMember, describeTarget, memberStatusLabel, missingDependencyNames } from './texts.ts';

interface MemberCardProps {
  view: IncidentView;
  member: IncidentMember;
  number: number;
  now: number;
  selected: boolean;
  onSelect(): void;
  onOpen(): void;
  onStart(): void;
  onChange(): void;
  onRemove(): void;
}

/** Shows one system's run status, its recovery time against the RTO, and its pending dependencies. */
export function MemberCard({
  view,
  member,
  number,
  now,
  selected,
  onSelect,
  onOpen,
  onStart,
  onChange,
  onRemove,
}: MemberCardProps) {
  const { system, title, run, state } = member;
  const critical = view.critical.some(({ runbook }) => runbook === member.runbook);
  const name = systemName(system);
  const isOpen = view.state === 'open';
  return (
    <section className={`card member${selected ? ' on' : ''}`} aria-label={name} onClick={onSelect}>
      <header>
        <kbd>{number}</kbd>
        <h2>{name}</h2>
        <span className="end nw">
          <StatusWord state={memberStatusLabel(member)} />
        </span>
      </header>
      <div className="body">
        <p className="t2 s13">
          {title}
          {critical && ` · ${MEMBER.criticalPath}`}
        </p>
        <RecoveryTime view={view} member={member} now={now} />
        <p className="s13">{describeMember(view, member)}</p>
        {member.despite !== null && (
          <p className="s12 tx c-amber">
            {MEMBER.startedEarly(
              missingDependencyNames(view, member.despite),
              member.despite.by,
              member.despite.reason,
            )}
          </p>
        )}
        {run?.from != null && <p className="s12 t3">{MEMBER.takenOver(run.from)}</p>}
        <div className="row wrap">
          {run !== null && (
            <Button label={MEMBER.openNamed(run.state === 'interrupted', name)} onPress={onOpen}>
              {MEMBER.open(run.state === 'interrupted')}
            </Button>
          )}
          {isOpen && (state === 'ready' || state === 'ended') && (
            <Button label={MEMBER.startNamed(name)} onPress={onStart}>
              {MEMBER.start(state === 'ended')}
            </Button>
          )}
          {isOpen && state === 'blocked' && (
            <Button look="quiet" label={MEMBER.startAnywayNamed(name)} onPress={onStart}>
              {MEMBER.startAnyway}
            </Button>
          )}
          {isOpen && run === null && (
            <Button look="quiet" label={MEMBER.orderNamed(name)} onPress={onChange}>
              {MEMBER.order}
            </Button>
          )}
          {isOpen && run === null && (
            <Button look="quiet" label={MEMBER.removeNamed(name)} onPress={onRemove}>
              {MEMBER.remove}
            </Button>
          )}
        </div>
      </div>
    </section>
  );
}

function RecoveryTime({ view, member, now }: Pick<MemberCardProps, 'view' | 'member' | 'now'>) {
  const { achieved_s, target_s, met, slack_s } = member;
  const spent = achieved_s ?? (view.state === 'open' ? Math.max(0, (now - Date.parse(view.outage_at)) / 1000) : null);
  const late = achieved_s === null && target_s !== null && spent !== null && spent > target_s;
  const tone =
    met === true ? 'green' : met === false || late ? 'red' : slack_s !== null && slack_s < 0 ? 'amber' : undefined;
  return (
    <div className="against">
      <div className="row">
        <b className={`tn${tone === undefined ? '' : ` tx c-${tone}`}`}>
          {spent === null ? MEMBER.notBack : (achieved_s === null ? formatMinutes : formatDuration)(spent)}
        </b>
        <span className="t2 s13">{describeTarget(member, late, spent)}</span>
      </div>
      <Meter value={spent} target={target_s} {...(tone === undefined || tone === 'red' ? {} : { tone })} />
    </div>
  );
}
