/** Dialogs for opening and editing an incident. Each change is recorded with its author. */
import { useState } from 'react';
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import type { IncidentMember, IncidentMode, IncidentView } from '../../../../electron/contract/incident-view.ts';
import { CheckField, RadioField, TextArea, TextField, memberOf } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { FORM } from '../../components/texts.ts';
import { useQuery, useCall } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { type OutageInput, OutageField } from '../start/OutageField.tsx';
import { MEMBERS, MODES, OPEN_INCIDENT, REMOVE_MEMBER } from './texts.ts';

/**
 * Returns the valid runbooks that are not yet part of the incident. The demo is excluded because it has its own audit
 * log.
 */
function useRunbooks(without: readonly string[]): { id: string; title: string; system: string }[] {
  const books = useQuery('runbook.list', {});
  return (books.result?.runbooks ?? []).filter(
    ({ error, hidden, id }) => error === null && hidden !== true && id !== DEMO_ID && !without.includes(id),
  );
}

function Chooser({
  legend,
  options,
  empty = OPEN_INCIDENT.none,
  chosen,
  onChange,
}: {
  legend: string;
  options: readonly { id: string; label: string }[];
  empty?: string;
  chosen: readonly string[];
  onChange(chosen: string[]): void;
}) {
  return (
    <fieldset className="choices">
      <legend className="label">{legend}</legend>
      <div className="ticks">
        {options.map(({ id, label }) => (
          <CheckField key={id} label={label} {...memberOf(chosen, id, onChange)} />
        ))}
      </div>
      {options.length === 0 && <p className="t3 s13">{empty}</p>}
    </fieldset>
  );
}

export function OpenIncidentDialog({ onOpened, onClose }: { onOpened(view: IncidentView): void; onClose(): void }) {
  const books = useRunbooks([]);
  const [title, setTitle] = useState('');
  const [mode, setMode] = useState<IncidentMode>('live');
  const [outage, setOutage] = useState<OutageInput>('');
  const [runbooks, setRunbooks] = useState<string[]>([]);
  const [by, setBy] = useState('');
  const params = {
    title,
    mode,
    by,
    runbooks,
    ...(outage === '' || outage === null ? {} : { outage_at: outage }),
  };
  const open = useCall('incident.open', params, onOpened);
  const missing = firstMissing(
    [title, OPEN_INCIDENT.describeWhatHappened],
    [outage !== null && (mode !== 'live' || outage !== ''), OPEN_INCIDENT.needOutage],
    [by, FORM.needName],
  );
  return (
    <FormDialog
      {...OPEN_INCIDENT.dialog}
      wide
      onClose={onClose}
      id={`incident ${mode}`}
      missing={missing}
      submit={open}
    >
      <div className="start">
        <TextField {...OPEN_INCIDENT.whatHappened} value={title} onChange={setTitle} autoFocus />
        <RadioField legend={OPEN_INCIDENT.mode} inline value={mode} options={MODES} onChange={setMode} />
        <OutageField optional={mode === 'rehearsal'} value={outage} onChange={setOutage} />
        <Chooser
          legend={OPEN_INCIDENT.systems}
          empty={OPEN_INCIDENT.noRunbook}
          options={books.map(({ id, title: words, system }) => ({
            id,
            label: `${runbooks.includes(id) ? `${runbooks.indexOf(id) + 1}. ` : ''}${systemName(system)}: ${words}`,
          }))}
          chosen={runbooks}
          onChange={setRunbooks}
        />
        <NameField value={by} onChange={setBy} />
      </div>
    </FormDialog>
  );
}

interface Given {
  view: IncidentView;
  onChanged(view: IncidentView): void;
  onClose(): void;
}

/** Adds systems to the incident, or edits one system's dependencies and position in the recovery order. */
export function MembersDialog({ view, member, onChanged, onClose }: Given & { member: IncidentMember | null }) {
  const books = useRunbooks(view.members.map(({ runbook }) => runbook));
  const [runbooks, setRunbooks] = useState<string[]>(member === null ? [] : [member.runbook]);
  const [after, setAfter] = useState<string[]>(member === null ? [] : [...member.after]);
  const at = view.members.findIndex(({ runbook }) => runbook === member?.runbook);
  const [place, setPlace] = useState(member === null ? '' : String(at + 1));
  const [by, setBy] = useState('');
  const params = {
    id: view.id,
    runbooks,
    after,
    by,
    ...(place === '' ? {} : { place: Number(place) }),
  };
  const add = useCall('incident.add', params, onChanged);
  const badPlace = place !== '' && !/^[1-9]\d?$/u.test(place);
  const missing = firstMissing(
    [runbooks.length !== 0, MEMBERS.chooseSystem],
    [!badPlace, MEMBERS.needPosition],
    [by, FORM.needName],
  );
  return (
    <FormDialog
      title={member === null ? MEMBERS.addTitle : MEMBERS.orderTitle(systemName(member.system))}
      wide
      onClose={onClose}
      id={`add ${runbooks.join(' ')}`}
      label={MEMBERS.submit(member === null)}
      missing={missing}
      submit={add}
    >
      <div className="start">
        {member === null && (
          <Chooser
            legend={MEMBERS.systems}
            options={books.map(({ id, title, system }) => ({ id, label: `${systemName(system)}: ${title}` }))}
            chosen={runbooks}
            onChange={setRunbooks}
          />
        )}
        <Chooser
          legend={member === null ? MEMBERS.beforeThese : MEMBERS.beforeIt}
          options={view.members
            .filter(({ runbook }) => runbook !== member?.runbook)
            .map(({ runbook, system, title }) => ({ id: runbook, label: `${systemName(system)}: ${title}` }))}
          chosen={after}
          onChange={setAfter}
        />
        <TextField
          {...MEMBERS.positionInOrder}
          value={place}
          onChange={setPlace}
          problem={badPlace ? MEMBERS.invalidPosition : null}
        />
        <NameField value={by} onChange={setBy} />
      </div>
    </FormDialog>
  );
}

export function RemoveMemberDialog({ view, member, onChanged, onClose }: Given & { member: IncidentMember }) {
  const [reason, setReason] = useState('');
  const [by, setBy] = useState('');
  const remove = useCall('incident.remove', { id: view.id, runbook: member.runbook, by, reason }, onChanged);
  const missing = firstMissing([reason, FORM.needReason], [by, FORM.needName]);
  return (
    <FormDialog
      title={REMOVE_MEMBER.title(systemName(member.system))}
      onClose={onClose}
      id={`remove ${member.runbook}`}
      label={REMOVE_MEMBER.submit}
      missing={missing}
      submit={remove}
    >
      <p className="t2">{REMOVE_MEMBER.consequence}</p>
      <TextArea label={REMOVE_MEMBER.reason} value={reason} onChange={setReason} autoFocus />
      <NameField value={by} onChange={setBy} />
    </FormDialog>
  );
}
