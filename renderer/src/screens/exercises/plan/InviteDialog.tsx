/** The form that plans a tabletop exercise: a scenario, optionally a runbook, and the participants. */
import { Plus, Printer } from 'lucide-react';
import { useState } from 'react';
import { fillScenario } from '../../../../../electron/contract/scenario/fill-scenario.ts';
import {
  type CompanyView,
  Preparation,
  type ScenarioEntry,
  TabletopRequest,
} from '../../../../../electron/contract/scenario/scenario.ts';
import { ExercisePaper } from '../../../../../electron/contract/tabletop/handouts.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { Button } from '../../../components/Buttons.tsx';
import { SelectField, TextArea, TextField } from '../../../components/Fields.tsx';
import { filledLines, firstMissing, FormDialog } from '../../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../../components/NameField.tsx';
import { SavedNotice } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../../engine-context.ts';
import { useSavePage } from '../../../use-save-page.ts';
import type { Participant } from '../../../../../electron/contract/tabletop/plan.ts';
import { CHOICE, FACTS, INVITE, NEW_SCENARIO } from './texts.ts';
import type { RunbookRow } from '../../../../../electron/contract/methods.ts';
import { fillText } from '../../../../../electron/contract/scenario/fill-text.ts';
import { useTypedParams } from '../../start/param-values.ts';
import { SystemParameters } from '../../start/parameters/SystemParameters.tsx';
import { missingParameter } from '../../start/start-draft.ts';
import { usePreparedStart } from '../../start/use-prepared-start.ts';
import { DEMO_ID } from '../../../../../electron/contract/demo.ts';

interface InviteDialogProps {
  /** The initial selection. An empty `runbook` means none. */
  first: { scenario: string; runbook: string };
  scenarios: readonly ScenarioEntry[];
  runbooks: readonly RunbookRow[];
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

/** The user's own runbooks come before the examples. */
function listRunbookOptions(rows: readonly RunbookRow[]) {
  const options = rows
    .filter(({ id }) => id !== DEMO_ID)
    .toSorted((a, b) => Number(a.example === true) - Number(b.example === true))
    .flatMap((row) =>
      [row, ...(row.parts ?? [])].map(({ id, title }) => ({ value: id, label: INVITE.runbookOption(row, title) })),
    );
  return [INVITE.noRunbook, ...options];
}

function useWalkedRunbook(first: string) {
  const [id, select] = useState(first);
  const values = useTypedParams('tabletop');
  const { shown, error } = usePreparedStart(id || null, 'tabletop', values.judgedOf(id));
  const run = id === '' || shown === null ? null : values.withTyped(id, shown);
  return {
    id,
    select,
    error,
    request: id === '' ? undefined : { id, params: values.typedOf(id) },
    missing: run === null ? undefined : missingParameter(run)[0],
    parameters: run !== null && run.questions.length > 0 && (
      <SystemParameters mode="tabletop" run={run} values={values.of(id)} />
    ),
  };
}

export function InviteDialog({ first, scenarios, runbooks, company, onClose }: InviteDialogProps) {
  const { facts, people, preparation } = company;
  const { client } = useEngine();
  const { go } = useNavigation();
  const [id, setId] = useState(first.scenario);
  const walked = useWalkedRunbook(first.runbook);
  const scenario = scenarios.find((one) => one.id === id)?.scenario ?? null;
  const filled = fillScenario(scenario ?? NEW_SCENARIO, facts);
  const [ownTitle, setTitle] = useState(preparation.scenario === id ? preparation.title : undefined);
  const title = ownTitle ?? filled.title;
  const [organisation, setOrganisation] = useState(preparation.given.organisation ?? '');
  const [facilitator, setFacilitator] = useYourName();
  const [lines, setLines] = useState(preparation.participants.map(writeParticipantLine).join('\n'));
  const participants = readParticipantLines(lines);
  const request = { id, title, facilitator, participants, runbook: walked.request };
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
    [scenario !== null, CHOICE.invalid],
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
      missing={missing ?? walked.missing}
      submit={start}
      error={print.error ?? walked.error}
      onClose={() => void close.run()}
    >
      <div className="pair2">
        <SelectField
          label={CHOICE.legend}
          value={id}
          onChange={setId}
          options={scenarios.map((one) => ({ value: one.id, label: fillText(one.scenario?.title ?? one.id, facts) }))}
        />
        <SelectField
          label={INVITE.runbook}
          value={walked.id}
          onChange={walked.select}
          options={listRunbookOptions(runbooks)}
        />
      </div>
      {walked.parameters}
      <TextField label={INVITE.exerciseTitle} value={title} onChange={setTitle} />
      <div className="pair2">
        <TextField
          label={FACTS.fields.organisation}
          value={organisation}
          onChange={(text) => setOrganisation(text.slice(0, 200))}
        />
        <NameField label={INVITE.facilitator} value={facilitator} onChange={setFacilitator} autoFocus />
      </div>
      <TextArea label={INVITE.people} hint={INVITE.peopleHint} rows={5} value={lines} onChange={setLines} />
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
