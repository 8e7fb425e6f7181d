/** The form does not prompt by itself, because the operator's passphrase usually unlocks the file at the start. */
import { Button } from '../../components/Buttons.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useCall, useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { LOCKED } from './texts.ts';

export function LockedCredentials({ onUnlocked }: { onUnlocked(): void }) {
  const store = useQuery('credentials.view', {});
  useReloadOnHomeChange(store);
  const unlock = useCall('credentials.unlock', {}, ({ vault }) => vault.state === 'open' && onUnlocked());
  if (store.result?.vault.state !== 'locked') return null;
  return (
    <Notice tone="amber" action={<Button onPress={unlock.run}>{LOCKED.unlock}</Button>}>
      {LOCKED.text}
    </Notice>
  );
}
