/**
 * Shows whether a system's keys can be recovered with only this laptop and the printed shares, and asks where each
 * secret is stored.
 */
import { useState } from 'react';
import {
  describeKeepers,
  Keeper,
  type PaperAlone,
  type SecretWhereabouts,
} from '../../../../electron/contract/paper-alone.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { firstMissing, FormDialog } from '../../components/FormDialog.tsx';
import { NameField, usePeopleNames, useYourName } from '../../components/NameField.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { EDIT } from './settings/texts.ts';
import { PAPER } from './texts.ts';
import type { Finding } from '../../../../electron/contract/findings.ts';

const KINDS = Keeper.shape.kind.options;

function KeptDialog({ of, onSaved, onClose }: { of: SecretWhereabouts; onSaved(): void; onClose(): void }) {
  const [typed, setTyped] = useState(() =>
    KINDS.map((kind) => of.kept.flatMap((one) => (one.kind === kind ? [one.name] : [])).join('; ')),
  );
  const people = usePeopleNames();
  const [by, setName] = useYourName(people.length === 1 ? people.join('') : '');
  const kept = KINDS.flatMap((kind, index) =>
    (typed[index] ?? '').split(';').flatMap((name) => (name.trim() === '' ? [] : [{ kind, name }])),
  );
  const save = useCall('system.secret-kept', { system: of.system, secret: of.secret, kept, by }, onSaved);
  return (
    <FormDialog
      title={PAPER.question(of.secret)}
      id="secret kept"
      label={EDIT.save}
      missing={firstMissing([kept.length + of.kept.length > 0, PAPER.needKeeper], [by, FORM.needName])}
      submit={save}
      onClose={onClose}
    >
      <p>{PAPER.help(of.title === of.secret ? null : of.title)}</p>
      {KINDS.map((kind, index) => (
        <TextField
          key={kind}
          {...PAPER.keepers[kind]}
          value={typed[index] ?? ''}
          onChange={(value) => setTyped(typed.with(index, value))}
          autoFocus={index === 0}
        />
      ))}
      <NameField value={by} onChange={setName} />
    </FormDialog>
  );
}

export function PaperAloneCard({ paper, findings }: { paper: PaperAlone; findings: readonly Finding[] }) {
  const { systems, warnings, secrets, escrowed } = paper;
  const unlisted = warnings.filter(({ same_as }) => !findings.some(({ code }) => code === same_as));
  const [asked, setAsked] = useState<SecretWhereabouts | null>(null);
  const [own] = systems;
  if (own === undefined) return null;
  const saved = (): void => setAsked(null);
  return (
    <section className="card paper-alone" aria-label={PAPER.title}>
      <h2 className="label">{PAPER.title}</h2>
      <Flag tone={own.answer === 'yes' && warnings.length === 0 ? 'green' : 'amber'}>{PAPER.answer(own.answer)}</Flag>
      {unlisted.map(({ words, kind }) => (
        <p key={words}>
          {words} {PAPER.fixes[kind]}
        </p>
      ))}
      {escrowed.map(({ secret, key }) => (
        <p key={`${secret} ${key}`}>
          {PAPER.escrowed(secret)}{' '}
          <ScreenLink className="link" to={{ screen: 'escrow', id: key }}>
            {key}
          </ScreenLink>
        </p>
      ))}
      {secrets.map((one) => (
        <div key={one.secret} className="row wrap">
          <span>
            {one.kept.length === 0 ? PAPER.question(one.secret) : PAPER.kept(one.secret, describeKeepers(one.kept))}
          </span>
          <Button onPress={() => setAsked(one)}>{one.kept.length === 0 ? PAPER.say : PAPER.change}</Button>
        </div>
      ))}
      {asked !== null && <KeptDialog of={asked} onSaved={saved} onClose={() => setAsked(null)} />}
    </section>
  );
}
