import { escrowReadSecretCommand } from './escrow-read-secret.ts';
import { escrowSourceCommand } from './escrow-source.ts';
import {
  escrowAwayCommand,
  escrowCustodianCommand,
  escrowDestroyedCommand,
  escrowLostCommand,
  escrowObserveCommand,
  escrowPlaceCommand,
  escrowRetireCommand,
} from './escrow-custody.ts';
import { escrowKeptCommand } from './escrow-kept.ts';
import { escrowCombineCommand, escrowEnrollCommand } from './escrow-key.ts';
import {
  escrowCalendarCommand,
  escrowCardCommand,
  escrowExportCommand,
  escrowNetworkCommand,
  escrowRecordCommand,
  escrowSignCommand,
  escrowStatusCommand,
} from './escrow-documents.ts';
import { escrowVerifyCommand } from './escrow-verify.ts';
import { escrowVerifyShareCommand } from './escrow-verify-share.ts';
import { escrowProveCommand } from './escrow-prove.ts';
import { CliCommand } from '../cli-command.ts';
import { escrowSetCommand } from './escrow-set.ts';
import { escrowCreateCommand } from './escrow-create.ts';
import { escrowReadBackCommand } from './escrow-read-back.ts';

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
