/** Commands that track share custody: assignments, absences, revocations and destroyed shares. */
import {
  setCustodianAway,
  recordKeyFingerprint,
  setShareFolder,
  recordShareLost,
  recordSharesDestroyed,
  retireKeyVersion,
  reinstateCustodian,
  revokeCustodian,
  setCustody,
  type CustodyChange,
} from '../../engine/keys/register/custodians.ts';
import { actorName } from '../keys-input.ts';
import { wholeNumber, BY_OPTION, parseValue } from '../option-values.ts';
import { CliCommand } from '../cli-command.ts';
import { RETIRING_DOES_NOT_REVOKE } from '../../contract/key-register.ts';
import { Id } from '../../contract/scalars.ts';
import { requireDay } from '../../contract/typed-time.ts';

export function keysCustodianCommand(): CliCommand {
  return new CliCommand('custodian')
    .description('manage share custodians')
    .addCommand(setCustodianCommand())
    .addCommand(revokeCommand())
    .addCommand(reinstateCommand());
}

interface CustodianOptions {
  key: string;
  share: number;
  keyVersion?: number;
  name?: string;
  role?: string;
  acknowledged?: string;
  deputy?: string;
  location?: string;
  bag?: string;
  seal?: string;
  by?: string;
}

function setCustodianCommand(): CliCommand {
  return new CliCommand('set')
    .description('assign a custodian to a share; omitted options keep their values')
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .requiredOption('--share <x>', 'number of the share, as printed on its sheet', wholeNumber())
    .option('--key-version <n>', 'key version; default: the current version', wholeNumber())
    .option('--name <name>', 'name of the person who holds the share')
    .option('--role <text>', 'their position in your organisation')
    .option('--acknowledged <day>', 'date the custodian accepted the role in writing')
    .option('--deputy <name>', 'person who stands in for them')
    .option('--location <text>', 'storage location of the share')
    .option('--bag <number>', 'tamper-evident bag number')
    .option('--seal <number>', 'number of the seal on the share’s envelope or bag')
    .option(...BY_OPTION)
    .example(
      'blackstart keys custodian set --key ampora-master --share 2 --name "Mei Tanaka" --location "Munich, bank deposit" --bag B-20418',
    )
    .handle(
      (
        { terminal, writer },
        {
          key,
          share: x,
          keyVersion: version,
          name,
          role,
          acknowledged,
          deputy,
          location: place,
          bag,
          seal,
          by,
        }: CustodianOptions,
      ) => {
        const change: CustodyChange = {
          custodian: name,
          role,
          acknowledged_on: acknowledged,
          deputy,
          place,
          bag,
          seal,
        };
        const custody = setCustody(writer().escrow.host, { key, version, x }, change, actorName(by));
        terminal.document({ key, x, custody });
        terminal.line(
          `Share ${x} of ${key}: ${[custody.custodian, custody.place, custody.bag].filter((part) => part !== null).join(', ')}`,
        );
      },
    );
}

function reinstateCommand(): CliCommand {
  return new CliCommand('reinstate')
    .description('undo the revocation of a custodian, so that their shares count again')
    .argument('<name>', 'name of the revoked custodian')
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .option(...BY_OPTION)
    .example('blackstart keys custodian reinstate "David Moreau" --reason "revoked by mistake"')
    .handle(({ terminal, writer }, name: string, { reason, by }: { reason: string; by?: string }) => {
      reinstateCustodian(writer().escrow.host, name, reason, actorName(by));
      terminal.document({ reinstated: name });
      terminal.line(`Reinstated ${name}. Their shares count towards the quorum again.`);
    });
}

function revokeCommand(): CliCommand {
  return new CliCommand('revoke')
    .description('revoke a custodian who has left; their shares no longer count towards the quorum')
    .argument('<name>', 'name of the person who holds the share')
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .option(...BY_OPTION)
    .example('blackstart keys custodian revoke "David Moreau" --reason "left the company"')
    .handle(({ terminal, writer }, name: string, { reason, by }: { reason: string; by?: string }) => {
      const held = revokeCustodian(writer().escrow.host, name, reason, actorName(by));
      terminal.document({ revoked: name, held });
      terminal.line(`Revoked ${name}. Their shares no longer count towards the quorum.`);
      for (const { key, version, x } of held)
        terminal.line(
          `  share ${x} of ${key} version ${version}: re-split the key (keys create --reshare) and destroy the old shares`,
        );
    });
}

export function keysMarkAwayCommand(): CliCommand {
  return new CliCommand('mark-away')
    .description('mark a custodian as away or back')
    .argument('<name>', 'name of the person who holds the share')
    .option('--until <day>', 'last day of absence')
    .option('--back', 'mark the custodian as back')
    .option(...BY_OPTION)
    .example('blackstart keys mark-away "Mei Tanaka" --until 2026-12-31')
    .handle(
      (
        { terminal, writer },
        name: string,
        { until: typed, back, by }: { until?: string; back?: boolean; by?: string },
      ) => {
        const until = typed === undefined ? undefined : requireDay('--until', typed);
        setCustodianAway(writer().escrow.host, name, { away: back !== true, until: until ?? null, by: actorName(by) });
        terminal.document({ custodian: name, away: back !== true, until: until ?? null });
        terminal.line(`${name} is ${back === true ? 'back' : `away${until === undefined ? '' : ` until ${until}`}`}.`);
      },
    );
}

interface LostOptions {
  key: string;
  keyVersion?: number;
  generation?: number;
  share: number;
  reason: string;
  by?: string;
}

export function keysMarkLostCommand(): CliCommand {
  return new CliCommand('mark-lost')
    .description('mark a share as lost; it no longer counts towards the quorum')
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .requiredOption('--share <x>', 'number of the share, as printed on its sheet', wholeNumber())
    .option('--key-version <n>', 'key version; default: the current version', wholeNumber())
    .option(
      '--generation <n>',
      '1 for the original shares, 2 after the first re-split; default: the current shares',
      wholeNumber(),
    )
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .option(...BY_OPTION)
    .example('blackstart keys mark-lost --key workshop --share 3 --reason "missing after the office move"')
    .handle(({ terminal, writer, command }, { key, keyVersion, generation, share: x, reason, by }: LostOptions) => {
      const share = { key, version: keyVersion, generation, x };
      const place = recordShareLost(writer().escrow.host, share, { reason, by: actorName(by) });
      terminal.document({ key, ...place, lost: x });
      terminal.line(`Recorded share ${x} of ${key} as lost.`);
      terminal.line(`  For the next step, run: ${command(['keys', 'status', '--key', key])}`);
    });
}

interface DestroyedOptions {
  key: string;
  keyVersion?: number;
  generation: number;
  share: number[];
  how: string;
  witness?: string;
  by?: string;
}

export function keysMarkDestroyedCommand(): CliCommand {
  return new CliCommand('mark-destroyed')
    .description('record the destruction of old shares')
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option('--key-version <n>', 'key version; default: the current version', wholeNumber())
    .requiredOption('--generation <n>', '1 for the original shares, 2 after the first re-split', wholeNumber())
    .requiredOption('--share <x...>', 'numbers of the destroyed shares', (x, all: number[] = []) => [
      ...all,
      wholeNumber()(x),
    ])
    .requiredOption('--how <text>', 'destruction method and evidence')
    .option('--witness <name>', 'person who watched the destruction')
    .option(...BY_OPTION)
    .example(
      'blackstart keys mark-destroyed --key ampora-master --generation 1 --share 1 2 3 --how "shredded, DIN 66399 P-7" --witness "Ruth Adeyemi"',
    )
    .handle(
      ({ terminal, writer }, { key, keyVersion, generation, share: shares, how, witness, by }: DestroyedOptions) => {
        recordSharesDestroyed(
          writer().escrow.host,
          { key, version: keyVersion, generation, shares },
          { how, by: actorName(by), witness: witness ?? null },
        );
        terminal.document({ key, generation, destroyed: shares });
        terminal.line(`Recorded shares ${shares.join(', ')} of ${key} as destroyed.`);
      },
    );
}

export function keysRetireCommand(): CliCommand {
  return new CliCommand('retire')
    .description('retire a key version that is no longer needed for any backup')
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .requiredOption(
      '--key-version <n>',
      'version of the key, from "keys status"; each replacement adds one',
      wholeNumber(),
    )
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .option(...BY_OPTION)
    .example('blackstart keys retire --key ampora-master --key-version 2 --reason "its last backup was deleted"')
    .handle(
      (
        { terminal, writer },
        { key, keyVersion: version, reason, by }: { key: string; keyVersion: number; reason: string; by?: string },
      ) => {
        retireKeyVersion(writer().escrow.host, key, version, reason, actorName(by));
        terminal.document({ key, retired: version });
        terminal.line(`Retired ${key} version ${version}.`, RETIRING_DOES_NOT_REVOKE);
      },
    );
}

export function keysRecordFingerprintCommand(): CliCommand {
  return new CliCommand('record-fingerprint')
    .description('record which key encrypted the latest backup, to detect key rotation')
    .requiredOption('--key <id>', 'ID of the recovery key')
    .requiredOption('--set <id>', 'ID of the backup, from "keys status"')
    .requiredOption('--fingerprint <text>', 'key ID, recipient or fingerprint found in the backup')
    .option(...BY_OPTION)
    .example('blackstart keys record-fingerprint --key ampora-master --set daily --fingerprint sha256:9f86…')
    .handle(
      (
        { terminal, writer },
        { key, set, fingerprint, by }: { key: string; set: string; fingerprint: string; by?: string },
      ) => {
        recordKeyFingerprint(writer().escrow.host, key, parseValue(Id, '--set', set), fingerprint, actorName(by));
        terminal.document({ key, set, fingerprint });
        terminal.line(`Recorded key ${fingerprint} for the latest backup of ${set}.`);
      },
    );
}

export function keysShareFolderCommand(): CliCommand {
  return new CliCommand('share-folder')
    .description("set the folder that runs search for share files, such as the custodians' USB drive")
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option('--folder <dir>', 'folder to search; omit to clear the setting')
    .option(...BY_OPTION)
    .example('blackstart keys share-folder --key ampora-master --folder /media/custodians')
    .handle(({ terminal, writer, path }, { key, folder, by }: { key: string; folder?: string; by?: string }) => {
      const place = folder === undefined ? null : path(folder);
      setShareFolder(writer().escrow.host, key, place, actorName(by));
      terminal.document({ key, folder: place });
      terminal.line(
        place === null
          ? `Runs no longer search a folder for shares of ${key}.`
          : `Runs now search ${place} for shares of ${key}.`,
      );
    });
}
