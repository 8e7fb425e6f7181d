/** The header of the Keys screen, with the export, change and verify actions. */
import type { KeysDialog } from './KeysDialogs.tsx';
import { useState } from 'react';
import type { RecoveryKeyView, KeysView, KeyVersionView } from '../../../../electron/contract/key-register.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { MoreMenu, type MoreItem } from '../../components/MoreMenu.tsx';
import { SavedNotice } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { KEYS_HEAD, keysHeadline } from './texts.ts';
import { openCeremony } from './use-key-register.ts';
import { isEscrowFinished } from '../../../../electron/contract/share-sheets.ts';
import { useNavigation } from '../../app/navigation.ts';
import type { Navigation } from '../../app/route.ts';

/** KMS-wrapped keys cannot be verified offline, and retired keys no longer need to be. */
const isVerifiable = ({ kms, state }: KeyVersionView): boolean => kms === null && state !== 'retired';

/** A warning with a remedy is shown below the header, with its button. */
function describeKey(key: RecoveryKeyView | null): string {
  if (key === null) return KEYS_HEAD.noKey;
  return key.alarms[0]?.remedy === undefined ? KEYS_HEAD.status(key.title, key.why) : KEYS_HEAD.selected(key.title);
}

interface HeadProps {
  view: KeysView;
  shown: RecoveryKeyView | null;
  version: KeyVersionView | null;
  onOpen(open: KeysDialog): void;
}

export function KeysHead({ view, shown, version, onOpen }: HeadProps) {
  const { written, error, write } = useFingerprintExport();
  const overdue = shown?.due.find((due) => due.overdue)?.version;
  const ceremony = openCeremony(view);
  const { go } = useNavigation();
  const isUnfinished =
    version?.state === 'current' && version.sheets !== undefined && !isEscrowFinished(version.sheets);
  return (
    <>
      <PageHead title={keysHeadline(view)} detail={describeKey(shown)}>
        {shown !== null && version !== null && (
          <MoreMenu
            below
            label={KEYS_HEAD.export}
            items={[
              {
                id: 'commitments',
                label: KEYS_HEAD.publicCommitments,
                run: () => write(shown.key),
              },
              version.shares.length !== 0 && {
                id: 'cards',
                label: KEYS_HEAD.custodianCards,
                run: () => onOpen({ kind: 'cards' }),
              },
            ]}
          />
        )}
        <MoreMenu below label={KEYS_HEAD.change} items={changes(shown, version, onOpen, go)} />
        {ceremony !== null && (
          <PrimaryButton id={`go on ${ceremony.id}`} label={KEYS_HEAD.continueCeremony} to={{ screen: 'ceremony' }} />
        )}
        {ceremony === null && shown !== null && isUnfinished && (
          <PrimaryButton
            id={`finish ${shown.key}`}
            label={version.sheets?.is_from_kit === true ? KEYS_HEAD.readBack : KEYS_HEAD.finishEscrow}
            to={{ screen: 'make-escrow', key: shown.key, as: 'finish' }}
          />
        )}
        {ceremony === null && shown !== null && version !== null && isVerifiable(version) && !isUnfinished && (
          <PrimaryButton
            id={`verify ${shown.key} ${overdue ?? version.version}`}
            label={KEYS_HEAD.startCeremony}
            onPress={() => onOpen({ kind: 'start', version: overdue ?? version.version })}
          />
        )}
        {ceremony === null && shown === null && (
          <>
            <Button letter="E" onPress={() => onOpen({ kind: 'enrol', as: 'new' })}>
              {KEYS_HEAD.enrolKey}
            </Button>
            <PrimaryButton
              id="make first"
              label={KEYS_HEAD.makeEscrow}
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
  key: RecoveryKeyView | null,
  version: KeyVersionView | null,
  onOpen: (open: KeysDialog) => void,
  go: Navigation['go'],
) {
  const item = (id: string, label: string, dialog: KeysDialog, more: Partial<MoreItem> = {}): MoreItem => ({
    id,
    label,
    run: () => onOpen(dialog),
    ...more,
  });
  const enrol = item('new', KEYS_HEAD.enrolAnotherKey, { kind: 'enrol', as: 'new' }, { letter: 'E' });
  if (key === null) return [];
  if (version === null) return [enrol];
  const oldSplits = key.versions.flatMap((one) =>
    one.generations.flatMap((generation) => (generation.outstanding.length > 0 ? { version: one, generation } : [])),
  );
  const recordDestroyed = oldSplits.map((split, at) => {
    const label = KEYS_HEAD.recordDestroyedShares(oldSplits.length > 1 ? split : null);
    return item(`destroyed ${at}`, label, { kind: 'destroyed', ...split });
  });
  const retire = key.versions
    .filter((one) => one.state === 'kept' || (one === version && one.state === 'current'))
    .map((one) =>
      item(`retire ${one.version}`, KEYS_HEAD.retire(one.version), { kind: 'retire', version: one }, { danger: true }),
    );
  const make = (as: 'new' | 'rotate' | 'reshare', label: string): MoreItem => ({
    id: `make ${as}`,
    label,
    run: () => go({ screen: 'make-escrow', key: as === 'new' ? null : key.key, as }),
  });
  const isUnfinished = version.sheets !== undefined && !isEscrowFinished(version.sheets);
  return [
    make('new', KEYS_HEAD.makeEscrow),
    version.kms === null && make('reshare', KEYS_HEAD.splitAgain),
    make('rotate', KEYS_HEAD.replaceKey),
    isUnfinished && item('verify', KEYS_HEAD.startCeremony, { kind: 'start', version: version.version }),
    enrol,
    key.opens_kit !== true && item('rotate', KEYS_HEAD.rotateKey, { kind: 'enrol', as: 'rotate' }),
    item('reshare', KEYS_HEAD.resplitKey, { kind: 'enrol', as: 'reshare' }),
    (version.quorum.unchecked !== undefined || (version.total === 1 && version.kms === null)) &&
      item('correct', KEYS_HEAD.correctEnrolment, { kind: 'enrol', as: 'correct' }),
    ...recordDestroyed,
    ...retire,
  ];
}

function useFingerprintExport() {
  const { client, dialogs } = useEngine();
  const [written, setWritten] = useState<string | null>(null);
  const action = useAction(async (key: string) => {
    const name = `commitments-${key}.json`;
    const path = await dialogs.chooseSave({ title: KEYS_HEAD.saveTitle, name, kinds: [] });
    if (path !== null) setWritten((await client.call('escrow.write', { what: 'commitments', key, path })).path);
  });
  return { written, error: action.error, write: action.run };
}
