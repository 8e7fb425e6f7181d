/** The header of the Keys screen, with the export, change and verify actions. */
import type { EscrowDialog } from './KeysDialogs.tsx';
import { useState } from 'react';
import type { EscrowKeyView, EscrowView, KeyVersionView } from '../../../../electron/contract/key-register.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { MoreMenu, type MoreItem } from '../../components/MoreMenu.tsx';
import { SavedNotice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { ESCROW_HEAD, escrowHeadline } from './texts.ts';
import { openCeremony } from './use-key-register.ts';
import { isEscrowFinished } from '../../../../electron/contract/share-sheets.ts';
import { useNavigation } from '../../app/navigation.ts';
import type { Navigation } from '../../app/route.ts';

/** KMS-wrapped keys cannot be verified offline, and retired keys no longer need to be. */
const isVerifiable = ({ kms, state }: KeyVersionView): boolean => kms === null && state !== 'retired';

/** A warning with a remedy is shown below the header, with its button. */
function describeKey(key: EscrowKeyView | null): string {
  if (key === null) return ESCROW_HEAD.noKey;
  return key.alarms[0]?.remedy === undefined ? ESCROW_HEAD.status(key.title, key.why) : ESCROW_HEAD.selected(key.title);
}

interface HeadProps {
  view: EscrowView;
  shown: EscrowKeyView | null;
  version: KeyVersionView | null;
  onOpen(open: EscrowDialog): void;
}

export function EscrowHead({ view, shown, version, onOpen }: HeadProps) {
  const { written, error, write } = useFingerprintExport();
  const overdue = shown?.due.find((due) => due.overdue)?.version;
  const ceremony = openCeremony(view);
  const { go } = useNavigation();
  const isUnfinished =
    version?.state === 'current' && version.sheets !== undefined && !isEscrowFinished(version.sheets);
  return (
    <>
      <PageHead title={escrowHeadline(view)} detail={describeKey(shown)}>
        {shown !== null && version !== null && (
          <MoreMenu
            below
            label={ESCROW_HEAD.export}
            items={[
              {
                id: 'commitments',
                label: ESCROW_HEAD.publicCommitments,
                run: () => write(shown.key),
              },
              version.shares.length !== 0 && {
                id: 'cards',
                label: ESCROW_HEAD.custodianCards,
                run: () => onOpen({ kind: 'cards' }),
              },
            ]}
          />
        )}
        <MoreMenu below label={ESCROW_HEAD.change} items={changes(shown, version, onOpen, go)} />
        {ceremony !== null && (
          <PrimaryButton id={`go on ${ceremony.id}`} label={ESCROW_HEAD.continueCeremony} to={{ screen: 'ceremony' }} />
        )}
        {ceremony === null && shown !== null && isUnfinished && (
          <PrimaryButton
            id={`finish ${shown.key}`}
            label={version.sheets?.is_from_kit === true ? ESCROW_HEAD.readBack : ESCROW_HEAD.finishEscrow}
            to={{ screen: 'make-escrow', key: shown.key, as: 'finish' }}
          />
        )}
        {ceremony === null && shown !== null && version !== null && isVerifiable(version) && !isUnfinished && (
          <PrimaryButton
            id={`verify ${shown.key} ${overdue ?? version.version}`}
            label={ESCROW_HEAD.startCeremony}
            onPress={() => onOpen({ kind: 'start', version: overdue ?? version.version })}
          />
        )}
        {ceremony === null && shown === null && (
          <>
            <Button letter="E" onPress={() => onOpen({ kind: 'enrol', as: 'new' })}>
              {ESCROW_HEAD.enrolKey}
            </Button>
            <PrimaryButton
              id="make first"
              label={ESCROW_HEAD.makeEscrow}
              to={{ screen: 'make-escrow', key: null, as: 'new' }}
            />
          </>
        )}
      </PageHead>
      {error !== null && (
        <div className="gap">
          <ErrorMessage error={error} />
        </div>
      )}
      {written !== null && (
        <div className="gap" role="status">
          <SavedNotice path={written} />
        </div>
      )}
    </>
  );
}

function changes(
  key: EscrowKeyView | null,
  version: KeyVersionView | null,
  onOpen: (open: EscrowDialog) => void,
  go: Navigation['go'],
) {
  const item = (id: string, label: string, dialog: EscrowDialog, more: Partial<MoreItem> = {}): MoreItem => ({
    id,
    label,
    run: () => onOpen(dialog),
    ...more,
  });
  const enrol = item('new', ESCROW_HEAD.enrolAnotherKey, { kind: 'enrol', as: 'new' }, { letter: 'E' });
  if (key === null) return [];
  if (version === null) return [enrol];
  const old = version.generations.find(({ outstanding }) => outstanding.length > 0);
  const make = (as: 'new' | 'rotate' | 'reshare', label: string): MoreItem => ({
    id: `make ${as}`,
    label,
    run: () => go({ screen: 'make-escrow', key: as === 'new' ? null : key.key, as }),
  });
  const isUnfinished = version.sheets !== undefined && !isEscrowFinished(version.sheets);
  return [
    make('new', ESCROW_HEAD.makeEscrow),
    version.kms === null && make('reshare', ESCROW_HEAD.splitAgain),
    make('rotate', ESCROW_HEAD.replaceKey),
    isUnfinished && item('verify', ESCROW_HEAD.startCeremony, { kind: 'start', version: version.version }),
    enrol,
    item('rotate', ESCROW_HEAD.rotateKey, { kind: 'enrol', as: 'rotate' }),
    item('reshare', ESCROW_HEAD.resplitKey, { kind: 'enrol', as: 'reshare' }),
    (version.quorum.unchecked !== undefined || (version.total === 1 && version.kms === null)) &&
      item('correct', ESCROW_HEAD.correctEnrolment, { kind: 'enrol', as: 'correct' }),
    old !== undefined && item('destroyed', ESCROW_HEAD.recordDestroyedShares, { kind: 'destroyed', generation: old }),
    version.state !== 'retired' &&
      item('retire', ESCROW_HEAD.retire(version.version), { kind: 'retire' }, { danger: true }),
  ];
}

function useFingerprintExport() {
  const { client, dialogs } = useEngine();
  const [written, setWritten] = useState<string | null>(null);
  const action = useAction(async (key: string) => {
    const name = `commitments-${key}.json`;
    const path = await dialogs.chooseSave({ title: ESCROW_HEAD.saveTitle, name, kinds: [] });
    if (path !== null) setWritten((await client.call('escrow.write', { what: 'commitments', key, path })).path);
  });
  return { written, error: action.error, write: action.run };
}
