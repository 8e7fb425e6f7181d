/** Shows what a colleague could recover with the drive, the key shares and the printed plan. */
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import { useState } from 'react';
import type { KitView } from '../../../../electron/contract/kit-view.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useReloadOnReturn } from '../../use-reload-on-return.ts';
import { RecoverFromKitButton } from '../recover-from-kit/RecoverFromKitButton.tsx';
import { PlanCard } from '../recovery-plan/PlanCard.tsx';
import { describeKit } from './describe-kit.ts';
import { DriveContents, Gaps } from './DriveContents.tsx';
import { OPEN_KIT, PRINT_KIT_KEY } from './kit-routes.ts';
import { DriveCard, SharesCard } from './KitCards.tsx';
import { PackKitDialog } from './PackKitDialog.tsx';
import { KIT } from './texts.ts';
import './kit.css';

/** The shares come first, because a kit records which shares open it. */
function NextStep({ view, hasKey, onPack }: { view: KitView; hasKey: boolean; onPack(): void }) {
  const { packed, imported } = view.status;
  const label = KIT.pack(packed !== null);
  if (imported?.is_locked === true) return <PrimaryButton id="kit open" label={KIT.open} to={OPEN_KIT} />;
  if (hasKey || packed?.lacks_key_shares === false)
    return <PrimaryButton id="kit pack" label={label} onPress={onPack} />;
  return (
    <>
      <Button onPress={onPack}>{label}</Button>
      {view.systems.length > 0 && <PrimaryButton id="kit shares" label={KIT.printShares} to={PRINT_KIT_KEY} />}
    </>
  );
}

export function KitScreen({ home }: ScreenProps<'kit'>) {
  const query = useQuery('kit.view', {});
  useReloadOnHomeChange(query);
  useReloadOnReturn(query);
  const [packing, setPacking] = useState<{ include?: string } | null>(null);
  const task = useTask('kit');
  const view = query.result;
  if (view === null || home === null)
    return (
      <Page>
        <PageHead title={KIT.title} />
        <ErrorMessage error={query.error} />
      </Page>
    );
  const { packed, imported } = view.status;
  const now = Date.parse(view.at);
  // The table already has the backups that can be included.
  const gaps = view.gaps.filter(({ kind, command }) => kind !== 'backup' || command === null);
  const keyId = view.key ?? home.setup.kit_key?.key ?? null;
  return (
    <Page>
      <PageHead {...describeKit(view, now)}>
        <RecoverFromKitButton />
        <NextStep view={view} hasKey={keyId !== null} onPack={() => setPacking({})} />
      </PageHead>
      <div className="stack loose">
        <ErrorMessage error={query.error} />
        {packing === null && <TaskCard task={task} />}
        {packed !== null && imported !== null && <Notice tone="grey">{imported.summary}</Notice>}
        <div className="kit-cards">
          <SharesCard keyId={keyId} now={now} onVerified={query.reload} />
          <DriveCard view={view} now={now} />
          <PlanCard />
        </div>
        {packed !== null && view.obstacle !== 'corrupt' && view.systems.length > 0 && (
          <DriveContents
            systems={view.systems}
            isOnLaptop={packed.is_on_laptop}
            now={now}
            onInclude={(include) => setPacking({ include })}
          />
        )}
        <Gaps gaps={gaps} />
      </div>
      {packing !== null && <PackKitDialog view={view} {...packing} onClose={() => setPacking(null)} />}
    </Page>
  );
}
