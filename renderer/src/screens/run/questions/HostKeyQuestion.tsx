/** Prompts the user to accept an unknown SSH host key. Pressing Enter alone does not accept it. */
import { useState } from 'react';
import { type HostKey, hostKeyAdvice } from '../../../../../electron/contract/host-key.ts';
import { CheckField } from '../../../components/Fields.tsx';
import { useStepForm } from '../step-form.ts';
import type { QuestionProps } from './question-of.ts';
import { HOST_KEY } from './texts.ts';

export function HostKeyFacts({ hostKey }: { hostKey: HostKey }) {
  const { host, type, fingerprint, former } = hostKey;
  return (
    <>
      <h2 className="s16">{former === null ? HOST_KEY.isNew(host) : HOST_KEY.hasChanged(host)}</h2>
      <p className="prose">
        {HOST_KEY.now(type)} <code>{fingerprint}</code>
      </p>
      {former !== null && (
        <p className="prose t2">
          {HOST_KEY.before} <code>{former}</code>
        </p>
      )}
      <p className="prose t2">{hostKeyAdvice(hostKey)}</p>
    </>
  );
}

export function HostKeyQuestion({ run, step, asks }: QuestionProps<'host-key'>) {
  const [isCompared, setCompared] = useState(false);
  useStepForm(null, isCompared ? null : HOST_KEY.compareFirst, () => {
    void run.send({ do: 'accept-host-key', step, fingerprint: asks.fingerprint });
  });
  return (
    <section className="ask">
      <HostKeyFacts hostKey={asks} />
      <CheckField label={HOST_KEY.compared} value={isCompared} onChange={setCompared} />
    </section>
  );
}
