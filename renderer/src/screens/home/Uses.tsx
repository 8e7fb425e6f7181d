/** The three uses: as cards on the first-launch page, and as a line once the first one is started. */
import { KeyRound, ListChecks, Server } from 'lucide-react';
import { Use, USES } from '../../../../electron/contract/uses.ts';
import type { Route } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { GET_STARTED } from './texts.ts';

const ROUTES: Readonly<Record<Use, Route>> = {
  system: { screen: 'add-system', source: 'ssh' },
  plan: { screen: 'editor' },
  key: { screen: 'make-escrow', key: null, as: 'new' },
};

const ICONS = { system: Server, plan: ListChecks, key: KeyRound };

export function UseButton({ use, isPrimary = false }: { use: Use; isPrimary?: boolean }) {
  const { action } = USES[use];
  return isPrimary ? (
    <PrimaryButton id={use} label={action} to={ROUTES[use]} />
  ) : (
    <Button to={ROUTES[use]}>{action}</Button>
  );
}

function UseIcon({ use }: { use: Use }) {
  const Icon = ICONS[use];
  return <Icon size={24} strokeWidth={1.5} aria-hidden="true" />;
}

/** @param leading The use that Enter starts. */
export function UseCards({ leading }: { leading: Use | undefined }) {
  return (
    <ul className="uses">
      {Use.options.map((use) => (
        <li key={use} className="card">
          <UseIcon use={use} />
          <h2>{USES[use].title}</h2>
          <p className="t2">{USES[use].text}</p>
          <UseButton use={use} isPrimary={use === leading} />
        </li>
      ))}
    </ul>
  );
}

export function NextUse({ use }: { use: Use }) {
  return (
    <section className="card row next-use">
      <UseIcon use={use} />
      <h2>{GET_STARTED.next(USES[use].title)}</h2>
      <p className="grow s13 t2">{USES[use].text}</p>
      <UseButton use={use} />
    </section>
  );
}
