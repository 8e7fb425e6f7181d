/** Cards for a system's objectives, contacts, targets and keys. */
import type { ReactNode } from 'react';
import type { ContactCard } from '../../../../electron/contract/comms.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { Button } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useNow } from '../../use-now.ts';
import type { Editing } from './EditDialog.tsx';
import { CARDS, testedLabel } from './texts.ts';
import { isLinkTooSlow } from '../../../../electron/contract/transfer-forecast.ts';

interface CardProps {
  view: SystemView;
  /** Null if the system's files cannot be edited from the app. */
  edit: ((editing: Editing) => void) | null;
}

export function SmallCard({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section className="card" aria-label={title}>
      <h2 className="label">{title}</h2>
      {children}
    </section>
  );
}

function contactsOf({ contacts }: SystemView): ContactCard[] {
  const all = contacts.flatMap(({ groups }) => groups.flatMap(({ people }) => people));
  return [...new Map(all.map((card) => [card.name, card])).values()];
}

function Targets({ view, edit }: CardProps) {
  const people = contactsOf(view);
  const { transfer } = view.row;
  return (
    <SmallCard title={CARDS.targets}>
      <dl className="targets">
        <dt>{CARDS.rto}</dt>
        <dd>{CARDS.target(view.row.rto_s)}</dd>
        <dt>{CARDS.rpo}</dt>
        <dd>{CARDS.target(view.row.rpo_s)}</dd>
      </dl>
      <p>{CARDS.measured(view.row.recovery_time)}</p>
      {transfer !== undefined && (
        <p className={isLinkTooSlow(transfer) ? 'tx c-red' : undefined}>{CARDS.transfer(transfer)}</p>
      )}
      <h2 className="label">{CARDS.contacts}</h2>
      {people.length + view.notify.length === 0 && <p>{CARDS.noContact}</p>}
      <ul className="short-list">
        {view.notify.map((audience) => (
          <li key={audience}>{audience}</li>
        ))}
        {people.map((card) => (
          <li key={card.name}>
            {edit === null ? (
              <b className="med">{card.name}</b>
            ) : (
              <button
                type="button"
                className="plain med"
                aria-label={CARDS.changeNamed(card.name)}
                onClick={() => edit({ kind: 'contact', card })}
              >
                {card.name}
              </button>
            )}{' '}
            <span className="t2">{card.phone ?? card.email ?? ''}</span>
          </li>
        ))}
      </ul>
      {edit !== null && (
        <div className="row wrap">
          <Button onPress={() => edit({ kind: 'targets' })}>{CARDS.changeTargets}</Button>
          <Button onPress={() => edit({ kind: 'contact', card: null })}>{CARDS.addContact}</Button>
        </div>
      )}
    </SmallCard>
  );
}

function Places({ view: { places }, edit }: CardProps) {
  const now = useNow();
  return (
    <SmallCard title={CARDS.places}>
      {places.length === 0 && <p>{CARDS.noPlace}</p>}
      <ul className="short-list" tabIndex={places.length > 1 ? 0 : undefined}>
        {places.map(({ name, title, tested }) => (
          <li key={name}>
            <h3>{name}</h3>
            <p>{title}</p>
            <span title={tested?.summary ?? ''}>
              <StatusWord state={testedLabel(tested, now)} />
            </span>
          </li>
        ))}
      </ul>
      <div className="row wrap">
        {edit !== null &&
          places
            .filter(({ fields }) => fields.length > 0)
            .map((place) => (
              <Button key={place.name} onPress={() => edit({ kind: 'place', place })}>
                {CARDS.changePlace(place.name)}
              </Button>
            ))}
      </div>
    </SmallCard>
  );
}

function Keys({ view: { keys, row } }: Pick<CardProps, 'view'>) {
  const now = useNow();
  const escrow = keys.find((key) => key.escrow !== null)?.escrow ?? null;
  return (
    <SmallCard title={CARDS.keys}>
      {keys.length === 0 && <p>{CARDS.noKey}</p>}
      <ul className="short-list" tabIndex={keys.length > 0 ? 0 : undefined}>
        {keys.map(({ title, sources }, index) => (
          <li key={index}>
            <b className="med">{title}</b>
            <p>{CARDS.sources(sources)}</p>
          </li>
        ))}
      </ul>
      {row.key !== null && <p>{CARDS.keyProven(row.key.at, now)}</p>}
      {escrow !== null && (
        <div className="row">
          <Button to={{ screen: 'escrow', id: escrow }}>{CARDS.openKeys}</Button>
        </div>
      )}
    </SmallCard>
  );
}

export function SystemCards(props: CardProps) {
  return (
    <>
      <Targets {...props} />
      <Places {...props} />
      <Keys view={props.view} />
    </>
  );
}
