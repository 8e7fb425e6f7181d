/** Manages the users who can operate and approve runs on this laptop. */
import { useState } from 'react';
import type { Person } from '../../../../electron/contract/record.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField, memberOf, TextField } from '../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../components/FormDialog.tsx';
import { useNewPassphrase, NewPassphraseFields } from '../../components/NewPassphrase.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { type Query, useAction, useEngine, useQuery, useCall } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { ContactBooks } from './ContactBooks.tsx';
import { EndorseDialog, eligibleEndorsers } from './EndorseDialog.tsx';
import { ENROL, ENROLLED, PEOPLE, REVOKE, REVOKED } from './texts.ts';
import { Id } from '../../../../electron/contract/scalars.ts';

export function PeopleScreen() {
  const people = useQuery('people.list', {});
  const [adding, setAdding] = useState(false);
  const [leaving, setLeaving] = useState<Person | null>(null);
  const [endorsing, setEndorsing] = useState<Person | null>(null);
  const [endorsed, setEndorsed] = useState<Person | null>(null);
  const all = people.result?.people ?? [];
  const active = all.filter((person) => person.revoked_at === null);
  return (
    <Page>
      <PageHead
        title={people.result === null ? PEOPLE.title : PEOPLE.enrolled(active.length)}
        detail={PEOPLE.introduction}
      >
        <PrimaryButton id="enrol" label={PEOPLE.enrolPerson} onPress={() => setAdding(true)} />
      </PageHead>
      <ErrorMessage error={people.error} />
      {endorsed !== null && (
        <Notice tone="green" shape="confirmed">
          {PEOPLE.endorsed(endorsed.name)}
        </Notice>
      )}
      {all.length > 0 && <PeopleTable people={all} onRevoke={setLeaving} onEndorse={setEndorsing} />}
      <ContactBooks />
      {adding && <EnrolDialog people={people} onClose={() => setAdding(false)} />}
      {leaving !== null && <RevokeDialog person={leaving} people={people} onClose={() => setLeaving(null)} />}
      {endorsing !== null && (
        <EndorseDialog
          person={endorsing}
          people={all}
          onClose={(done) => {
            setEndorsed(done ? endorsing : null);
            setEndorsing(null);
          }}
        />
      )}
    </Page>
  );
}

function PeopleTable({
  people,
  onRevoke,
  onEndorse,
}: {
  people: readonly Person[];
  onRevoke(person: Person): void;
  onEndorse(person: Person): void;
}) {
  const now = useNow();
  return (
    <section className="card scroll-x">
      <Table columns={PEOPLE.columns}>
        {people.map((person) => (
          <tr key={person.id}>
            <td className="semi">{person.name}</td>
            <td>{person.roles.join(', ')}</td>
            <td>
              <StatusWord state={person.revoked_at === null ? ENROLLED : REVOKED} />
            </td>
            <td>{PEOPLE.period(formatShortDay(person.enrolled_at, now), person.revoked_at, now)}</td>
            <td className="mono s12 t2 key">{person.vkey}</td>
            <td className="num">
              {person.revoked_at === null && eligibleEndorsers(person, people).length > 0 && (
                <Button look="quiet" label={PEOPLE.endorseNamed(person.name)} onPress={() => onEndorse(person)}>
                  {PEOPLE.endorse}
                </Button>
              )}
              {person.revoked_at === null && (
                <Button look="danger" label={PEOPLE.revokeNamed(person.name)} onPress={() => onRevoke(person)}>
                  {PEOPLE.revoke}
                </Button>
              )}
            </td>
          </tr>
        ))}
      </Table>
      {people.length > 1 && <p className="body s12 t3">{PEOPLE.aboutEndorsing}</p>}
    </section>
  );
}

type PeopleDialogProps = { people: Pick<Query<unknown>, 'reload'>; onClose(): void };

export function EnrolDialog({ people, suggested = '', onClose }: PeopleDialogProps & { suggested?: string }) {
  const { client } = useEngine();
  const [name, setName] = useState(suggested);
  const known = useQuery('people.roles', {}).result?.roles ?? [];
  const [ticked, setTicked] = useState(['operator']);
  const [others, setOthers] = useState('');
  const passphrase = useNewPassphrase();
  const listed = parseRoles(others);
  const roles = [...new Set([...ticked, ...listed.roles])];
  const unused = listed.roles.filter((role) => !known.some((one) => one.role === role));
  const enrol = useAction(async () => {
    const typed = passphrase.take();
    if (typed === null) return;
    await client.call('people.enroll', { name, roles, passphrase: new TextDecoder().decode(typed) });
    people.reload();
    onClose();
  });
  return (
    <FormDialog
      wide
      title={ENROL.title}
      onClose={onClose}
      id="enrol-person"
      label={ENROL.submit(name)}
      missing={firstMissing(
        [name, ENROL.enterName],
        [listed.problem === null, listed.problem ?? ''],
        [roles.length > 0, ENROL.enterRole],
        [passphrase.isComplete, ENROL.typePassphraseTwice],
      )}
      submit={enrol}
    >
      <TextField label={ENROL.name} value={name} onChange={setName} autoFocus />
      <fieldset className="radios role-choice">
        <legend className="label">{ENROL.roles}</legend>
        {known.map(({ role, systems }) => (
          <CheckField key={role} label={ENROL.role(role, systems)} {...memberOf(ticked, role, setTicked)} />
        ))}
      </fieldset>
      <TextField label={ENROL.otherRoles} value={others} onChange={setOthers} problem={listed.problem} />
      {listed.problem === null && unused.length > 0 && <Notice tone="amber">{ENROL.unused(unused)}</Notice>}
      <NewPassphraseFields of={passphrase.fields} label={ENROL.passphrase} />
    </FormDialog>
  );
}

function RevokeDialog({ person, people, onClose }: PeopleDialogProps & { person: Person }) {
  const [typed, setTyped] = useState('');
  const revoke = useCall('people.revoke', { id: person.id }, () => {
    people.reload();
    onClose();
  });
  return (
    <FormDialog
      title={REVOKE.title(person.name)}
      role="alertdialog"
      onClose={onClose}
      id={`revoke ${person.id}`}
      label={REVOKE.title(person.name)}
      missing={typed.trim() === person.name ? undefined : REVOKE.needName}
      submit={revoke}
    >
      <p>{REVOKE.consequence}</p>
      <TextField label={REVOKE.confirm(person.name)} value={typed} onChange={setTyped} autoFocus />
    </FormDialog>
  );
}

/** Parses a list such as `operator, dba` into unique roles. `problem` is set if a role name is invalid. */
export function parseRoles(text: string): { roles: string[]; problem: string | null } {
  const words = [...new Set(text.split(/[\s,;]+/u).filter((word) => word !== ''))];
  const wrong = words.find((word) => !Id.safeParse(word).success);
  return {
    roles: words,
    problem: wrong === undefined ? null : ENROL.invalidRole(wrong),
  };
}
