import { useState } from 'react';
import { EngineError } from '../../../../electron/contract/errors.ts';
import type { RestoreTestView } from '../../../../electron/contract/restore-test-methods.ts';
import { PassphraseField, usePassphrase } from '../../components/Fields.tsx';
import { useEngine } from '../../engine-context.ts';
import { ACCESS } from './texts.ts';

/** Prompts for the passphrase before a tested backup is read again, if the engine no longer has it cached. */
export function useReopening({ proof: { backup } }: RestoreTestView) {
  const { client } = useEngine();
  const passphrase = usePassphrase();
  const [isAsked, setIsAsked] = useState(false);
  const open = async (): Promise<void> => {
    const bytes = passphrase.isTyped ? new TextEncoder().encode(passphrase.take()) : undefined;
    const source = { ...backup.source, at: backup.pattern };
    const { needs, summary } = (
      await client.call('prove.recognise', { source, passphrase: bytes }).finally(() => bytes?.fill(0))
    ).backup;
    setIsAsked(needs === 'key' || needs === 'passphrase');
    if (needs !== null)
      throw new EngineError('waiting', `${summary}.`, needs === 'store-keys' ? {} : { hint: ACCESS.enterAgain });
  };
  return { open, field: isAsked && <PassphraseField autoFocus label={ACCESS.passphrase} {...passphrase.field} /> };
}
