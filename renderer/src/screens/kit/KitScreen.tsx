/** Shows what a colleague could recover with the drive, the key shares and the printed plan. */
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import { useState } from 'react';
import type { KitView } from '../../../../electron/contract/kit-view.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery, useReloadOnHomeChange, useAction, useEngine } from '../../engine-context.ts';
import { useReloadOnReturn } from '../../use-reload-on-return.ts';
import { RecoverFromKitButton } from '../recover-from-kit/RecoverFromKitButton.tsx';
import { PlanCard } from '../recovery-plan/PlanCard.tsx';
import { describeKit, judgeDrive } from './describe-kit.ts';
import { DriveContents, Gaps } from './DriveContents.tsx';
import { OPEN_KIT, PRINT_KIT_KEY } from './kit-routes.ts';
import { PackKitDialog } from './PackKitDialog.tsx';
import { KIT, DRIVE, SHARES } from './texts.ts';
import './kit.css';
import type { KeyVersionView } from '../../../../electron/contract/key-register.ts';
import { Card } from '../../components/Card.tsx';
import { VerifySheetButton } from '../keys/sheet/VerifySheetButton.tsx';
import { useKeyRegister } from '../keys/use-key-register.ts';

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
          <SharesCard
            keyId={keyId}
            needsUpdate={view.status.packed?.lacks_key_shares === true}
            now={now}
            onVerified={query.reload}
          />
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

// The state of the kit's key shares and of its drive.

interface SharesProps {
  keyId: string | null;
  /** The sheets do not open the kit that is on the drive. */
  needsUpdate: boolean;
  now: number;
  onVerified(): void;
}

function PrintedShares({
  keyId,
  needsUpdate,
  now,
  onVerified,
  version,
}: SharesProps & { keyId: string; version: KeyVersionView }) {
  const { quorum, shares, sheets } = version;
  const verified = shares.flatMap(({ last }) => (last?.ok === true ? last.at : []));
  const isUnread = sheets !== undefined && sheets.unread.length > 0;
  return (
    <Card title={SHARES.title} action={<StatusWord state={SHARES.state(quorum)} />}>
      <div className="body">
        <p>{SHARES.printed(quorum, needsUpdate)}</p>
        <p className="t2">{SHARES.verified(verified.sort().at(-1), now)}</p>
        <div className="row wrap">
          {isUnread && <Button to={{ screen: 'make-escrow', key: keyId, as: 'finish' }}>{SHARES.finish}</Button>}
          <VerifySheetButton keyId={keyId} onVerified={onVerified} />
        </div>
      </div>
    </Card>
  );
}

function SharesCard({ keyId, ...props }: SharesProps) {
  const { view, error } = useKeyRegister(keyId !== null);
  const version = view?.keys.find(({ key }) => key === keyId)?.versions.find(({ state }) => state === 'current');
  if (keyId !== null && version !== undefined) return <PrintedShares {...props} keyId={keyId} version={version} />;
  return (
    <Card title={SHARES.title} action={keyId === null && <StatusWord state={SHARES.none} />}>
      <div className="body">
        <p className="t2">{SHARES.about}</p>
        <ErrorMessage error={error} />
      </div>
    </Card>
  );
}

function VerifyDrive({ folder, isOnLaptop }: { folder: string; isOnLaptop: boolean }) {
  const { client, dialogs } = useEngine();
  const verify = useAction(async (isMoved: boolean) => {
    const chosen = isMoved ? await dialogs.chooseOpen(KIT.chooseFolder) : folder;
    if (chosen !== null) await client.call('kit.verify', { folder: chosen });
  });
  return (
    <>
      <ErrorMessage error={verify.error} />
      <div className="row wrap">
        <Button onPress={() => verify.run(isOnLaptop)}>{DRIVE.verify}</Button>
        {verify.error?.code === 'not-found' && <Button onPress={() => verify.run(true)}>{DRIVE.select}</Button>}
      </div>
    </>
  );
}

function DriveCard({ view, now }: { view: KitView; now: number }) {
  const { packed } = view.status;
  return (
    <Card title={DRIVE.title} action={<StatusWord state={judgeDrive(view)} />}>
      <div className="body">
        {packed === null ? (
          <p className="t2">{DRIVE.about}</p>
        ) : (
          <>
            <p>{DRIVE.packed(packed, now)}</p>
            {packed.changes.length > 0 && <p>{DRIVE.changes(packed.changes)}</p>}
            <p className="t2" role="status">
              {view.verified?.problem ?? DRIVE.verified(view.verified?.at, now)}
            </p>
            {packed.is_on_laptop && <Notice tone="amber">{DRIVE.onLaptop}</Notice>}
            <VerifyDrive folder={view.verified?.folder ?? packed.folder} isOnLaptop={packed.is_on_laptop} />
          </>
        )}
      </div>
    </Card>
  );
}
