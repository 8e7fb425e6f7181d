import { useState } from 'react';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { BackupSource } from '../../../../electron/contract/restore-test.ts';
import { usePassphrase } from '../../components/Fields.tsx';
import { emptyToNull, useForm } from '../../components/FormDialog.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';

/**
 * Detects the backup at a path or URL, and holds the form state for its credentials.
 * @param isWanted If false, nothing is read until `open` is called.
 */
export function useBackup(first: BackupSource, isWanted = true) {
  const { client } = useEngine();
  const query = useQuery('prove.recognise', isWanted ? { source: first } : null);
  const [opened, setOpened] = useState<MethodResult<'prove.recognise'> | null>(null);
  const passphrase = usePassphrase();
  const { form, field } = useForm({
    at: first.at,
    key_file: first.key_file ?? '',
    endpoint: first.endpoint ?? '',
    region: first.region ?? '',
    credentials: first.credentials ?? '',
    ca: first.ca ?? '',
    database: first.database ?? '',
  });
  const typed = Object.fromEntries(Object.entries(form).map(([name, text]) => [name, emptyToNull(text) ?? undefined]));
  const source: BackupSource = { ...first, ...typed, at: form.at };
  const open = useAction(async () => {
    const bytes = passphrase.isTyped ? new TextEncoder().encode(passphrase.take()) : undefined;
    setOpened(await client.call('prove.recognise', { source, passphrase: bytes }).finally(() => bytes?.fill(0)));
  });
  const result = opened ?? query.result;
  const error = open.error ?? (result === null ? query.error : null);
  const isLoading = isWanted && result === null && query.error === null;
  const wasTried = opened !== null && !open.busy;
  return {
    wasTried,
    backup: result?.backup ?? null,
    by: result?.by ?? '',
    source,
    error,
    isLoading,
    open,
    field,
    passphrase,
  };
}

export type BackupAccess = ReturnType<typeof useBackup>;
