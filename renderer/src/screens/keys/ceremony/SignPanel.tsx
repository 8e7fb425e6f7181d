import { type CeremonyPanelProps, CeremonyFrame } from './CeremonyFrame.tsx';
import { useState } from 'react';
import type { CeremonyView, VerificationRow } from '../../../../../electron/contract/key-register.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { PassphraseField, usePassphrase } from '../../../components/Fields.tsx';
import { StatusWord } from '../../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import { SIGN } from './texts.ts';

interface Signer {
  id: string;
  name: string;
  role: 'operator' | 'witness';
  signed: boolean;
}

function useSigners(ceremony: CeremonyView, history: readonly VerificationRow[]): Signer[] {
  const people = useQuery('people.list', {});
  const row = history.find(({ id }) => id === ceremony.verification);
  const signed = (id: string): boolean => row?.signatures.some(({ person }) => person === id) === true;
  const operator = ceremony.operator;
  const witnesses = ceremony.witnesses.map(({ id, name, signed_at }): Signer => ({
    id,
    name,
    role: 'witness',
    signed: signed_at !== null || signed(id),
  }));
  if (operator === null) return witnesses;
  const name = people.result?.people.find(({ id }) => id === operator)?.name ?? operator;
  return [{ id: operator, name, role: 'operator', signed: signed(operator) }, ...witnesses];
}

/** Participants sign the verification record one at a time, each with their own passphrase. */
export function SignPanel({ ceremony, history, onView, onEnd }: CeremonyPanelProps) {
  const { client } = useEngine();
  const signers = useSigners(ceremony, history);
  const [chosen, setChosen] = useState<string | null>(null);
  const passphrase = usePassphrase();
  const open = signers.filter(({ signed }) => !signed);
  const signer = open.find(({ id }) => id === chosen) ?? open[0] ?? null;
  const sign = useAction(async () => {
    if (signer === null) return;
    onView(
      await client.call('escrow.ceremony.sign', {
        ceremony: ceremony.id,
        person: signer.id,
        passphrase: passphrase.take(),
        role: signer.role,
      }),
    );
  });
  const name = signer === null ? '' : signer.name;
  return (
    <CeremonyFrame
      focused
      {...SIGN.head}
      error={sign.error}
      onEnd={onEnd}
      actions={
        <PrimaryButton
          id={`sign ${ceremony.id} ${signer?.id ?? ''}`}
          label={SIGN.signAs(name)}
          missing={passphrase.isTyped ? undefined : SIGN.passphraseIsMissing}
          busy={sign.busy}
          onPress={sign.run}
        />
      }
    >
      <ul className="shares-list">
        {signers.map(({ id, name: who, role, signed }) => (
          <li key={id}>
            {signed || id === signer?.id ? (
              <span className="grow">
                {who} <span className="t3">{role}</span>
              </span>
            ) : (
              <button type="button" className="plain grow" onClick={() => setChosen(id)}>
                {who} <span className="t3">{role}</span>
              </button>
            )}
            <StatusWord state={signed ? SIGN.signed : id === signer?.id ? SIGN.signing : SIGN.waiting} />
          </li>
        ))}
      </ul>
      {signer !== null && (
        <div className="form">
          <PassphraseField key={signer.id} label={SIGN.passphrase(name)} {...passphrase.field} autoFocus />
        </div>
      )}
    </CeremonyFrame>
  );
}
