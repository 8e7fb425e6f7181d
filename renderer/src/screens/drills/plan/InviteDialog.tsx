/** The last step before a tabletop exercise starts: enter the participants and print the handouts. */
import { Plus, Printer } from 'lucide-react';
import { useState } from 'react';
import { fillScenario } from '../../../../../electron/contract/scenario/fill-scenario.ts';
import {
  type CompanyView,
  Preparation,
  type Scenario,
  TabletopRequest,
} from '../../../../../electron/contract/scenario/scenario.ts';
import { ExercisePaper } from '../../../../../electron/contract/tabletop/papers.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { Button } from '../../../components/Buttons.tsx';
import { TextArea, TextField } from '../../../components/Fields.tsx';
import { filledLines, firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../../components/NameField.tsx';
import { SavedNotice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { useSavePage } from '../../../use-save-page.ts';
import type { Participant } from '../../../../../electron/contract/tabletop/plan.ts';
import { FACTS, INVITE } from './texts.ts';

interface InviteDialogProps {
  id: string;
  scenario: Scenario;
  company: CompanyView;
  onClose(): void;
}

/** A button stays after its person is invited, so that the layout does not shift and focus is not lost. */
function KnownPeople({
  people,
  text,
  onChange,
}: {
  people: CompanyView['people'];
  text: string;
  onChange(text: string): void;
}) {
  const invited = readParticipantLines(text).map(({ name }) => name.toLowerCase());
  const isInvited = (name: string): boolean => invited.includes(writeParticipantLine({ name, role: '' }).toLowerCase());
  if (people.length === 0) return null;
  return (
    <div className="row wrap" role="group" aria-label={INVITE.known}>
      <span className="s12 t3">{INVITE.known}</span>
      {people.map((person) => (
        <Button
          key={person.name}
          label={INVITE.invite(person.name)}
          disabled={isInvited(person.name)}
          onPress={() => onChange([...filledLines(text), writeParticipantLine(person), ''].join('\n'))}
        >
          <Plus size={12} aria-hidden="true" />
          {person.name}
        </Button>
      ))}
    </div>
  );
}

export function InviteDialog({ id, scenario, company: { facts, people, preparation }, onClose }: InviteDialogProps) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const filled = fillScenario(scenario, facts);
  const [title, setTitle] = useState((preparation.scenario === id ? preparation.title : undefined) ?? filled.title);
  const [organisation, setOrganisation] = useState(preparation.given.organisation ?? '');
  const [facilitator, setFacilitator] = useYourName();
  const [lines, setLines] = useState(preparation.participants.map(writeParticipantLine).join('\n'));
  const participants = readParticipantLines(lines);
  const request = { id, title, facilitator, participants };
  const keep = async (): Promise<void> => {
    const own = title.trim() === '' || title === filled.title ? {} : { title };
    const given = { ...preparation.given, ...(organisation.trim() === '' ? {} : { organisation }) };
    const { data } = Preparation.safeParse({ given, scenario: id, participants, ...own });
    if (data !== undefined) await client.call('scenario.prepare', data);
  };
  const start = useAction(async () => {
    await keep();
    go({ screen: 'run', run: (await client.call('scenario.start', request)).run });
  });
  const close = useAction(async () => keep().finally(onClose));
  const print = useSavePage(async (paper: ExercisePaper) => {
    await keep();
    const { html } = await client.call('scenario.paper', { ...request, title: title.trim() || filled.title, paper });
    return { html, name: `${id}-${paper}.pdf` };
  });
  const roles = [...new Set(filled.injects.flatMap((inject) => inject.for ?? []))];
  const missing = firstMissing(
    [title, INVITE.needTitle],
    [facilitator, INVITE.needFacilitator],
    [participants.length > 0, INVITE.needPeople],
    [TabletopRequest.safeParse(request).success, INVITE.tooLong],
  );
  return (
    <FormDialog
      title={INVITE.title}
      wide
      id={`start ${id}`}
      label={INVITE.start}
      escape={INVITE.escape}
      missing={missing}
      submit={start}
      error={print.error}
      onClose={() => void close.run()}
    >
      <TextField label={INVITE.exerciseTitle} value={title} onChange={setTitle} />
      <div className="pair2">
        <TextField
          label={FACTS.fields.organisation}
          value={organisation}
          onChange={(text) => setOrganisation(text.slice(0, 200))}
        />
        <NameField label={INVITE.facilitator} value={facilitator} onChange={setFacilitator} autoFocus />
      </div>
      <TextArea label={INVITE.people} hint={INVITE.peopleHint} rows={7} value={lines} onChange={setLines} />
      <KnownPeople people={people} text={lines} onChange={setLines} />
      <p className="s13 t2">
        {roles.length > 0 && INVITE.roles(roles)} {INVITE.nothingYet}
      </p>
      <div className="row wrap">
        {ExercisePaper.options.map((paper) => (
          <Button key={paper} disabled={print.busy} onPress={() => print.run(paper)}>
            <Printer size={14} aria-hidden="true" />
            {INVITE[paper]}
          </Button>
        ))}
      </div>
      <SavedNotice path={print.path} />
    </FormDialog>
  );
}

// Parses and formats the participant list, which has one person per line, such as `Kim Lee, legal`.

/** A tab is also accepted as a separator, so that rows can be pasted from a spreadsheet. */
function readParticipantLines(text: string): Participant[] {
  return filledLines(text).map((line) => {
    const [, name = '', role = ''] = /^([^,\t]*)[,\t]?(.*)$/su.exec(line) ?? [];
    return { name: name.trim(), role: role.replace(/\s+/gu, ' ').trim() || INVITE.noRole };
  });
}

function writeParticipantLine({ name, role }: Pick<Participant, 'name' | 'role'>): string {
  const plain = name.replaceAll(',', '');
  return role === '' || role === INVITE.noRole ? plain : `${plain}, ${role}`;
}
