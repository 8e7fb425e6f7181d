/** The state of the kit's key shares and of its drive. */
import type { KeyVersionView } from '../../../../electron/contract/key-register.ts';
import type { KitView } from '../../../../electron/contract/kit-view.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { VerifySheetButton } from '../keys/sheet/VerifySheetButton.tsx';
import { useKeyRegister } from '../keys/use-key-register.ts';
import { judgeDrive } from './describe-kit.ts';
import { DRIVE, KIT, SHARES } from './texts.ts';

interface SharesProps {
  keyId: string | null;
  now: number;
  onVerified(): void;
}

function PrintedShares({ keyId, now, onVerified, version }: SharesProps & { keyId: string; version: KeyVersionView }) {
  const { quorum, shares, sheets } = version;
  const verified = shares.flatMap(({ last }) => (last?.ok === true ? last.at : []));
  const isUnread = sheets !== undefined && sheets.unread.length > 0;
  return (
    <Card title={SHARES.title} action={<StatusWord state={SHARES.state(quorum)} />}>
      <div className="body">
        <p>{SHARES.printed(quorum)}</p>
        <p className="t2">{SHARES.verified(verified.sort().at(-1), now)}</p>
        <div className="row wrap">
          {isUnread && <Button to={{ screen: 'make-escrow', key: keyId, as: 'finish' }}>{SHARES.finish}</Button>}
          <VerifySheetButton keyId={keyId} onVerified={onVerified} />
        </div>
      </div>
    </Card>
  );
}

export function SharesCard({ keyId, ...props }: SharesProps) {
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

export function DriveCard({ view, now }: { view: KitView; now: number }) {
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
