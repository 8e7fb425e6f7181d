/** A secret in the locked credential file needs only the file's passphrase. The operator may not know its value. */
import { usePassphrase } from '../../../components/Fields.tsx';
import { FORM } from '../../../components/texts.ts';
import { useAction, useEngine, useQuery } from '../../../engine-context.ts';
import type { RunSession } from '../use-run.ts';
import { SECRET } from './texts.ts';

export function useLockedCredential(run: RunSession, sources: readonly string[]) {
  const { client } = useEngine();
  const { result, reload } = useQuery('credentials.view', {});
  const passphrase = usePassphrase();
  const isLocked =
    result?.vault.state === 'locked' &&
    result.credentials.some(({ name, place }) => place === 'vault' && sources.some((one) => one.endsWith(` ${name}`)));
  const unlock = useAction(async () => {
    const bytes = new TextEncoder().encode(passphrase.take());
    await client.call('credentials.unlock', { passphrase: bytes }).finally(() => bytes.fill(0));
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
  const missing = unlock.busy ? SECRET.unlocking : passphrase.isTyped ? null : FORM.needPassphrase;
  return { isLocked, passphrase, unlock, missing };
}
