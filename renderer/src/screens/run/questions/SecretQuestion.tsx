import { useRef, useState } from 'react';
import { Button } from '../../../components/Buttons.tsx';
import { takeBytes } from '../../../components/Fields.tsx';
import { SecretField } from '../../../components/SecretField.tsx';
import { CeremonyDialog } from '../../keys/ceremony/CeremonyDialog.tsx';
import { useQuery, useAction, useEngine } from '../../../engine-context.ts';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import { useStepForm } from '../step-form.ts';
import type { RunSession } from '../use-run.ts';
import type { QuestionProps } from './question-of.ts';
import { SECRET } from './texts.ts';

/** Returns the ID of the recovery key that the runbook lists as a source, or null if there is none. */
export function recoveryKeyIdOf(sources: readonly string[]): string | null {
  return sources.flatMap((source) => /^escrow (?<key>\S+)$/u.exec(source)?.groups?.['key'] ?? [])[0] ?? null;
}

/**
 * Prompts for a secret, sends it in a single frame and wipes the local copy. A recovery key can be reconstructed by
 * its custodians instead.
 */
export function SecretQuestion({ run, step, asks }: QuestionProps<'secret'>) {
  const field = useRef<HTMLTextAreaElement>(null);
  const [bytes, setBytes] = useState(0);
  const [meeting, setMeeting] = useState(false);
  const named = recoveryKeyIdOf(asks.sources);
  const register = useQuery('escrow.view', named === null ? null : {});
  // Only a split key in this laptop's register can be reconstructed here. A key that is not split is entered directly.
  const key =
    register.result?.keys.some(
      (known) =>
        known.key === named &&
        known.versions.some(({ state, scheme }) => state === 'current' && !isWholeKeyFormat(scheme)),
    ) === true
      ? named
      : null;
  const file = useLockedCredential(run, asks.sources);
  const byUnlock = file.isLocked && bytes === 0;
  const byQuorum = !byUnlock && key !== null && bytes === 0;
  const lack = bytes === 0 ? SECRET.needSecret : SECRET.tooShort;
  const missing = byUnlock || byQuorum || bytes >= 6 ? null : lack;
  useStepForm(byUnlock ? SECRET.unlock : byQuorum ? SECRET.startCeremony : null, missing, () => {
    if (byUnlock) {
      void file.unlock.run();
      return;
    }
    if (byQuorum) {
      setMeeting(true);
      return;
    }
    const value = takeBytes(field);
    setBytes(0);
    void run.send({ do: 'secret', step, value }).finally(() => {
      value.fill(0);
    });
  });
  const others = asks.sources.filter((source) => source !== 'prompt' && source !== `escrow ${key ?? ''}`);
  return (
    <section className="ask">
      <h2 className="s16">{asks.prompt}</h2>
      {file.isLocked && <p className="s13 t2">{SECRET.inLockedFile}</p>}
      {key !== null && (
        <div className="row wrap">
          <span className="s13 t2">{SECRET.inEscrow(<span className="mono">{key}</span>)}</span>
          <Button onPress={() => setMeeting(true)}>{SECRET.startCeremony}</Button>
        </div>
      )}
      {!file.isLocked && others.length > 0 && asks.sources.length > 1 && (
        <p className="s13 t2">{SECRET.notFound(others.join(', '))}</p>
      )}
      <SecretField
        label={SECRET.label(key === null && !file.isLocked, asks.secret)}
        field={field}
        bytes={bytes}
        onBytes={setBytes}
      />
      {meeting && key !== null && (
        <CeremonyDialog
          keyId={key}
          run={run.view?.id ?? ''}
          step={step}
          mode={run.view?.mode ?? 'live'}
          onClose={() => setMeeting(false)}
        />
      )}
    </section>
  );
}

/** A secret in the locked credential file needs only the file's passphrase. The operator may not know its value. */
function useLockedCredential(run: RunSession, sources: readonly string[]) {
  const { client } = useEngine();
  const { result, reload } = useQuery('credentials.view', {});
  const isLocked =
    result?.vault.state === 'locked' &&
    result.credentials.some(({ name, place }) => place === 'vault' && sources.some((one) => one.endsWith(` ${name}`)));
  const unlock = useAction(async () => {
    const { vault } = await client.call('credentials.unlock', {});
    if (vault.state === 'locked') return;
    // Parallel steps can be waiting for the same file. In an incident, the engine may get to the others first.
    const [first, ...others] = run.view?.steps.filter(({ waiting_for }) => waiting_for === 'secret') ?? [];
    if (first !== undefined) await run.send({ do: 'start', step: first.id });
    await Promise.allSettled(
      others.map(({ id }) =>
        client.call('run.command', { run: run.view?.id ?? '', command: { do: 'start', step: id } }),
      ),
    );
    reload();
  });
  return { isLocked, unlock };
}
