import { keysReadSecretCommand } from './keys-read-secret.ts';
import { keysSourceCommand } from './keys-source.ts';
import {
  keysMarkAwayCommand,
  keysCustodianCommand,
  keysMarkDestroyedCommand,
  keysMarkLostCommand,
  keysRecordFingerprintCommand,
  keysShareFolderCommand,
  keysRetireCommand,
} from './keys-custody.ts';
import { keysSecretLocationCommand } from './keys-secret-location.ts';
import { keysCombineCommand, keysEnrollCommand } from './keys-enroll-and-combine.ts';
import {
  keysIcsCommand,
  keysCardCommand,
  keysExportCommand,
  keysNetworkCommand,
  keysRecordCommand,
  keysSignCommand,
  keysStatusCommand,
} from './keys-documents.ts';
import { keysVerifyCommand } from './keys-verify.ts';
import { keysVerifyShareCommand } from './keys-verify-share.ts';
import { keysProveCommand } from './keys-prove.ts';
import { CliCommand } from '../cli-command.ts';
import { keysBackupSetCommand } from './keys-backup-set.ts';
import { keysCreateCommand } from './keys-create.ts';
import { keysReadBackCommand } from './keys-read-back.ts';

export function keysCommand(): CliCommand {
  const escrow = new CliCommand('keys').description(
    'recovery keys: print shares for custodians and verify that they still reconstruct your backup key',
  );
  for (const make of [
    keysCreateCommand,
    keysReadBackCommand,
    keysEnrollCommand,
    keysVerifyShareCommand,
    keysVerifyCommand,
    keysProveCommand,
    keysStatusCommand,
    keysCombineCommand,
    keysReadSecretCommand,
    keysSourceCommand,
    keysCustodianCommand,
    keysMarkAwayCommand,
    keysMarkLostCommand,
    keysMarkDestroyedCommand,
    keysRetireCommand,
    keysBackupSetCommand,
    keysRecordFingerprintCommand,
    keysShareFolderCommand,
    keysSecretLocationCommand,
    keysExportCommand,
    keysCardCommand,
    keysIcsCommand,
    keysRecordCommand,
    keysSignCommand,
    keysNetworkCommand,
  ])
    escrow.addCommand(make());
  return escrow;
}
