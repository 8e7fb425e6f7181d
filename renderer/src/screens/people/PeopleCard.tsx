/** Manages the users who can operate and approve runs on this laptop. */
import { useState } from 'react';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import { Card } from '../../components/Card.tsx';
import { Button } from '../../components/Buttons.tsx';
import { ConfirmDialog } from '../../components/ConfirmDialog.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { type Query, useEngine } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatShortDay } from '../../wording.ts';
import { EndorseDialog, eligibleEndorsers } from './EndorseDialog.tsx';
import { ENROLLED, PEOPLE, REVOKE, REVOKED } from './texts.ts';

export function PeopleCard({ people }: { people: Query<{ people: Person[] }> }) {
  const [leaving, setLeaving] = useState<Person | null>(null);
  const [endorsing, setEndorsing] = useState<Person | null>(null);
  const [endorsed, setEndorsed] = useState<Person | null>(null);
  const all = people.result?.people ?? [];
  const active = all.filter((person) => person.revoked_at === null);
  return (
    <Card title={PEOPLE.title}>
      <div className="body stack">
        {people.result !== null && <p className="t2">{PEOPLE.enrolled(active.length)}</p>}
        <ErrorMessage error={people.error} />
        {endorsed !== null && (
          <Notice tone="green" shape="confirmed">
            {PEOPLE.endorsed(endorsed.name)}
          </Notice>
        )}
      </div>
      {all.length > 0 && <PeopleTable people={all} onRevoke={setLeaving} onEndorse={setEndorsing} />}
      {leaving !== null && <RevokeDialog person={leaving} onClose={() => setLeaving(null)} />}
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
    </Card>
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
    <div className="scroll-x">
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
    </div>
  );
}

function RevokeDialog({ person, onClose }: { person: Person; onClose(): void }) {
  const { client } = useEngine();
  return (
    <ConfirmDialog
      id={`revoke ${person.id}`}
      role="alertdialog"
      title={REVOKE.title(person.name)}
      label={REVOKE.title(person.name)}
      word={{ label: REVOKE.confirm(person.name), expected: person.name, missing: REVOKE.needName }}
      onConfirm={() => client.call('people.revoke', { id: person.id })}
      onClose={onClose}
    >
      <p>{REVOKE.consequence}</p>
    </ConfirmDialog>
  );
}
