import { escrowReadSecretCommand } from './keys-read-secret.ts';
import { escrowSourceCommand } from './keys-source.ts';
import {
  escrowAwayCommand,
  escrowCustodianCommand,
  escrowDestroyedCommand,
  escrowLostCommand,
  escrowObserveCommand,
  escrowPlaceCommand,
  escrowRetireCommand,
} from './keys-custody.ts';
import { escrowKeptCommand } from './keys-secret-location.ts';
import { escrowCombineCommand, escrowEnrollCommand } from './keys-enroll-and-combine.ts';
import {
  escrowCalendarCommand,
  escrowCardCommand,
  escrowExportCommand,
  escrowNetworkCommand,
  escrowRecordCommand,
  escrowSignCommand,
  escrowStatusCommand,
} from './keys-documents.ts';
import { escrowVerifyCommand } from './keys-verify.ts';
import { escrowVerifyShareCommand } from './keys-verify-share.ts';
import { escrowProveCommand } from './keys-prove.ts';
import { CliCommand } from '../cli-command.ts';
import { escrowSetCommand } from './keys-backup-set.ts';
import { escrowCreateCommand } from './keys-create.ts';
import { escrowReadBackCommand } from './keys-read-back.ts';

export function escrowCommand(): CliCommand {
  const escrow = new CliCommand('keys').description(
    'key escrow: print shares for custodians and verify that they still reconstruct your backup key',
  );
  for (const make of [
    escrowCreateCommand,
    escrowReadBackCommand,
    escrowEnrollCommand,
    escrowVerifyShareCommand,
    escrowVerifyCommand,
    escrowProveCommand,
    escrowStatusCommand,
    escrowCombineCommand,
    escrowReadSecretCommand,
    escrowSourceCommand,
    escrowCustodianCommand,
    escrowAwayCommand,
    escrowLostCommand,
    escrowDestroyedCommand,
    escrowRetireCommand,
    escrowSetCommand,
    escrowObserveCommand,
    escrowPlaceCommand,
    escrowKeptCommand,
    escrowExportCommand,
    escrowCardCommand,
    escrowCalendarCommand,
    escrowRecordCommand,
    escrowSignCommand,
    escrowNetworkCommand,
  ])
    escrow.addCommand(make());
  return escrow;
}
