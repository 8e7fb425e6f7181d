/** Renders the open key register dialog according to its kind. */
import type {
  BackupSetView,
  RecoveryKeyView,
  GenerationRow,
  KeyVersionView,
  ShareRow,
} from '../../../../electron/contract/key-register.ts';
import type { ShareAction } from './Custodians.tsx';
import { CustodianCardDialog, VerificationReportDialog } from './dialogs/SheetDialog.tsx';
import { EnrolKeyDialog } from './dialogs/EnrolKeyDialog.tsx';
import type { EnrolmentKind } from './dialogs/enrolment.ts';
import {
  CustodianAwayDialog,
  CustodyDialog,
  ReasonDialog,
  SharesDestroyedDialog,
  RetireKeyVersionDialog,
  type VersionDialogProps,
} from './dialogs/RegisterDialogs.tsx';
import { StartCeremonyDialog } from './dialogs/StartDialog.tsx';
import { BackupSetDialog } from './dialogs/BackupSetDialog.tsx';
import type { BackupSetAction } from './CoverageMatrix.tsx';
import { LOST, REMOVE_SET, REVOKE } from './dialogs/texts.ts';
import type { KeysQuery } from './use-key-register.ts';

export type KeysDialog =
  | { kind: 'enrol'; as: EnrolmentKind }
  | { kind: 'start'; version: number }
  | { kind: 'share'; action: ShareAction; share: ShareRow }
  | { kind: 'destroyed'; version: KeyVersionView; generation: GenerationRow }
  | { kind: 'retire'; version: KeyVersionView }
  | { kind: 'set'; action: BackupSetAction; set: BackupSetView | null }
  | { kind: 'report'; id: string }
  | { kind: 'cards' };

interface DialogsProps {
  open: KeysDialog;
  view: RecoveryKeyView | null;
  version: KeyVersionView | null;
  escrow: KeysQuery;
  onClose(): void;
  onKey(id: string): void;
  onStarted(): void;
}

export function KeysDialogs({ open, view, version, escrow, onClose, onKey, onStarted }: DialogsProps) {
  if (open.kind === 'enrol')
    return (
      <EnrolKeyDialog
        of={open.as === 'new' ? null : view}
        as={open.as}
        onClose={onClose}
        onDone={(next, id) => {
          escrow.show(next);
          onKey(id);
        }}
      />
    );
  if (open.kind === 'report') return <VerificationReportDialog id={open.id} onClose={onClose} />;
  if (view === null || version === null) return null;
  const common = { keyId: view.key, version, onDone: escrow.show, onClose };
  switch (open.kind) {
    case 'set': {
      const { action, set } = open;
      if (action !== 'remove' || set === null) return <BackupSetDialog {...common} set={set} />;
      return (
        <ReasonDialog
          {...common}
          {...REMOVE_SET}
          title={REMOVE_SET.title(set.title)}
          method="escrow.set-remove"
          params={(given) => ({ key: view.key, set: set.id, ...given })}
        />
      );
    }
    case 'start':
      return (
        <StartCeremonyDialog
          view={view}
          version={open.version}
          onClose={onClose}
          onStarted={(ceremony) => {
            escrow.showCeremony(ceremony);
            onStarted();
          }}
        />
      );
    case 'cards':
      return <CustodianCardDialog {...common} x={null} />;
    case 'retire':
      return <RetireKeyVersionDialog {...common} version={open.version} />;
    case 'destroyed':
      return <SharesDestroyedDialog {...common} version={open.version} generation={open.generation} />;
    case 'share':
      return <ShareDialog {...common} action={open.action} share={open.share} />;
  }
}

function ShareDialog({ action, share, ...common }: VersionDialogProps & { action: ShareAction; share: ShareRow }) {
  const custodian = share.custody?.custodian ?? '';
  switch (action) {
    case 'custody':
      return <CustodyDialog {...common} share={share} />;
    case 'away':
    case 'back':
      return <CustodianAwayDialog {...common} custodian={custodian} away={action === 'away'} />;
    case 'left':
      return (
        <ReasonDialog
          {...common}
          title={REVOKE.title(custodian)}
          label={REVOKE.title(custodian)}
          consequence={REVOKE.consequence(custodian)}
          method="escrow.revoke"
          params={(given) => ({ custodian, ...given })}
        />
      );
    case 'lost':
      return (
        <ReasonDialog
          {...common}
          {...LOST}
          title={LOST.title(share.slot)}
          method="escrow.lost"
          params={(given) => ({ key: common.keyId, version: common.version.version, x: share.x, ...given })}
        />
      );
    case 'card':
      return <CustodianCardDialog {...common} x={share.x} />;
  }
}
