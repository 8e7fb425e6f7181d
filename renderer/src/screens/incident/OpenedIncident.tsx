/** Shows an incident's clocks, a card for each system, and the critical path. */
import { OtherIncidents } from './OtherIncidents.tsx';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useState } from 'react';
import type { IncidentMember, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { MoreMenu } from '../../components/MoreMenu.tsx';
import { MODE_LABELS, systemName } from '../../wording.ts';
import { useNow } from '../../use-now.ts';
import { CriticalPath } from './CriticalPath.tsx';
import { MembersDialog, RemoveMemberDialog } from './IncidentDialogs.tsx';
import { IncidentClocks } from './IncidentClocks.tsx';
import { MemberCard } from './MemberCard.tsx';
import { type NextIncidentAction, mostUrgentMember, nextIncidentAction } from './next-action.ts';
import { INCIDENT, headline } from './texts.ts';
import { Attempts } from './Attempts.tsx';
import { routeToReport } from '../../app/route-to-work.ts';

type Asking = { kind: 'add' } | { kind: 'order' | 'remove'; runbook: string };

export function OpenedIncident({
  view,
  others,
  onChanged,
}: {
  view: IncidentView;
  others: readonly IncidentView[];
  onChanged(): void;
}) {
  const { go, start } = useNavigation();
  const now = useNow();
  const [looked, setLooked] = useState<string | null>(null);
  const [asking, setAsking] = useState<Asking | null>(null);
  const { members, mode, state } = view;
  const selected = members.find(({ runbook }) => runbook === looked) ?? mostUrgentMember(view);
  const next = nextIncidentAction(view, selected);
  const isOpen = state === 'open';
  const begin = (member: IncidentMember): void => start({ runbook: member.runbook, mode });
  const enter = (member: IncidentMember): void => {
    setLooked(member.runbook);
    if (member.run !== null) go({ screen: 'run', run: member.run.id });
    else if (isOpen && member.state === 'ready') begin(member);
  };
  const move = (by: 1 | -1): void =>
    setLooked(neighbour(members, ({ runbook }) => runbook === selected?.runbook, by)?.runbook ?? null);
  useShortcuts([
    ...members.slice(0, 9).map((member, index) => ({
      key: String(index + 1),
      label: INCIDENT.goTo(systemName(member.system)),
      run: () => enter(member),
    })),
    ...listShortcuts('system', move),
    isOpen && {
      key: 'a',
      label: INCIDENT.addShortcut,
      run: () => setAsking({ kind: 'add' }),
    },
  ]);
  const press = (): void => {
    switch (next.kind) {
      case 'run':
        go({ screen: 'run', run: next.run });
        return;
      case 'start':
        start({ runbook: next.runbook, mode });
        return;
      case 'report':
        go(routeToReport(view));
        return;
      case 'close':
        go({ screen: 'closing', id: view.id });
        return;
      case 'add':
        setAsking({ kind: next.kind });
    }
  };
  const close = (): void => setAsking(null);
  const changed = (): void => {
    onChanged();
    close();
  };
  return (
    <Page mode={isOpen ? mode : null} className="incident">
      <IncidentHead view={view} next={next} onPress={press} onAsk={setAsking} />
      <div className="stack loose">
        <IncidentClocks view={view} now={now} />
        {members.length === 0 && <p className="t2">{INCIDENT.empty}</p>}
        <div className="members">
          {members.map((member, index) => (
            <MemberCard
              key={member.runbook}
              view={view}
              member={member}
              number={index + 1}
              now={now}
              selected={member.runbook === selected?.runbook}
              onSelect={() => setLooked(member.runbook)}
              onOpen={() => enter(member)}
              onStart={() => begin(member)}
              onChange={() => setAsking({ kind: 'order', runbook: member.runbook })}
              onRemove={() => setAsking({ kind: 'remove', runbook: member.runbook })}
            />
          ))}
        </div>
        {members.length > 1 && <CriticalPath view={view} now={now} />}
        <Attempts outage={view.id} />
        {others.length > 0 && <OtherIncidents incidents={others} />}
      </div>
      {asking !== null && <AskedDialog asking={asking} view={view} onChanged={changed} onClose={close} />}
    </Page>
  );
}

function AskedDialog({ asking, ...given }: { asking: Asking; view: IncidentView; onChanged(): void; onClose(): void }) {
  if (!('runbook' in asking)) return <MembersDialog {...given} member={null} />;
  const member = given.view.members.find(({ runbook }) => runbook === asking.runbook);
  if (member === undefined) return null;
  return asking.kind === 'order' ? (
    <MembersDialog {...given} member={member} />
  ) : (
    <RemoveMemberDialog {...given} member={member} />
  );
}

function IncidentHead({
  view,
  next,
  onPress,
  onAsk,
}: {
  view: IncidentView;
  next: NextIncidentAction;
  onPress(): void;
  onAsk(asking: Asking): void;
}) {
  const { go } = useNavigation();
  const now = useNow();
  const isOpen = view.state === 'open';
  return (
    <PageHead
      title={view.title}
      badge={<span className="mode">{MODE_LABELS[view.mode]}</span>}
      detail={headline(view, now)}
    >
      {isOpen && (
        <MoreMenu
          below
          items={[
            view.report_run !== undefined && {
              id: 'report',
              label: INCIDENT.report,
              run: () => go(routeToReport(view)),
            },
            next.kind !== 'close' && {
              id: 'close',
              label: INCIDENT.closeIncident,
              run: () => go({ screen: 'closing', id: view.id }),
            },
          ]}
        />
      )}
      {isOpen && next.kind !== 'add' && (
        <Button letter="A" onPress={() => onAsk({ kind: 'add' })}>
          {INCIDENT.addSystems}
        </Button>
      )}
      <PrimaryButton
        id={`${next.kind} ${next.label}`}
        label={next.label}
        missing={next.kind === 'start' ? next.missing : undefined}
        onPress={onPress}
      />
    </PageHead>
  );
}
