/** Offers to unlock the credential file before the start, because it has the logins of the backup stores. */
import { Button } from '../../components/Buttons.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useCredentialFile } from '../../components/use-credential-file.tsx';
import { useAction, useQuery } from '../../engine-context.ts';
import { LOCKED } from './texts.ts';

export function LockedCredentials({ onUnlocked }: { onUnlocked(): void }) {
  const { result, reload } = useQuery('credentials.view', {});
  const file = useCredentialFile();
  const unlock = useAction(async () => {
    if (!(await file.open('vault'))) return;
    reload();
    onUnlocked();
  });
  if (result?.vault.state !== 'locked') return null;
  return (
    <Notice tone="amber" action={<Button onPress={unlock.run}>{LOCKED.unlock}</Button>}>
      {LOCKED.text}
      {file.dialog}
    </Notice>
  );
}
