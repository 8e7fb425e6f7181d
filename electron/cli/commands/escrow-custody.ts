/** Commands that track share custody: assignments, absences, revocations and destroyed shares. */
import {
  setCustodianAway,
  recordKeyFingerprint,
  setShareFolder,
  recordSharesDestroyed,
  retireKeyVersion,
  revokeCustodian,
  setCustody,
  type CustodyChange,
} from '../../engine/escrow/register/custodians.ts';
import { actorName } from '../escrow-input.ts';
import { wholeNumber, BY_OPTION, parseDayOption, parseValue } from '../option-values.ts';
import { CliCommand } from '../cli-command.ts';
import { Id } from '../../contract/scalars.ts';

export function escrowCustodianCommand(): CliCommand {
  return new CliCommand('custodian')
    .description('record who holds which share')
    .addCommand(setCustodianCommand())
    .addCommand(revokeCommand());
}

interface CustodianOptions {
  key: string;
  share: number;
  keyVersion?: number;
  name?: string;
  role?: string;
  acknowledged?: string;
  deputy?: string;
  place?: string;
  bag?: string;
  seal?: string;
  by?: string;
}

function setCustodianCommand(): CliCommand {
  return new CliCommand('set')
    .description('record who holds a share; options that you omit stay unchanged')
    .requiredOption('--key <id>', 'id of the key')
    .requiredOption('--share <x>', 'number of the share', wholeNumber())
    .option('--key-version <n>', 'version of the key; default: the current one', wholeNumber())
    .option('--name <name>', 'name of the custodian')
    .option('--role <text>', 'role of the custodian')
    .option('--acknowledged <day>', 'day on which the custodian accepted the duty in writing')
    .option('--deputy <name>', 'name of the deputy')
    .option('--place <text>', 'where the share is kept')
    .option('--bag <number>', 'number of the tamper-evident bag')
    .option('--seal <number>', 'number of the seal')
    .option(...BY_OPTION)
    .example(
      'blackstart escrow custodian set --key ampora-master --share 2 --name "Mei Tanaka" --place "Munich, bank deposit" --bag B-20418',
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
          place,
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

function revokeCommand(): CliCommand {
  return new CliCommand('revoke')
    .description('revoke a custodian who has left; their shares no longer count')
    .argument('<name>', 'name of the custodian')
    .requiredOption('--reason <text>', 'the reason, for the record')
    .option(...BY_OPTION)
    .example('blackstart escrow custodian revoke "David Moreau" --reason "left the company"')
    .handle(({ terminal, writer }, name: string, { reason, by }: { reason: string; by?: string }) => {
      const held = revokeCustodian(writer().escrow.host, name, reason, actorName(by));
      terminal.document({ revoked: name, held });
      terminal.line(`${name} is revoked. Shares that they held no longer count.`);
      for (const { key, version, x } of held)
        terminal.line(
          `  share ${x} of ${key} version ${version}: re-split the key (escrow enroll --reshare) and have the old shares destroyed`,
        );
    });
}

export function escrowAwayCommand(): CliCommand {
  return new CliCommand('away')
    .description('record that a custodian is away, or is back')
    .argument('<name>', 'name of the custodian')
    .option('--until <day>', 'last day of the absence')
    .option('--back', 'the custodian is back')
    .option(...BY_OPTION)
    .example('blackstart escrow away "Mei Tanaka" --until 2026-12-31')
    .handle(
      (
        { terminal, writer },
        name: string,
        { until: typed, back, by }: { until?: string; back?: boolean; by?: string },
      ) => {
        const until = typed === undefined ? undefined : parseDayOption('--until', typed);
        setCustodianAway(writer().escrow.host, name, { away: back !== true, until: until ?? null, by: actorName(by) });
        terminal.document({ custodian: name, away: back !== true, until: until ?? null });
        terminal.line(`${name} is ${back === true ? 'back' : `away${until === undefined ? '' : ` until ${until}`}`}.`);
      },
    );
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

export function escrowDestroyedCommand(): CliCommand {
  return new CliCommand('destroyed')
    .description('record that old shares were destroyed')
    .requiredOption('--key <id>', 'id of the key')
    .option('--key-version <n>', 'version of the key; default: the current one', wholeNumber())
    .requiredOption(
      '--generation <n>',
      'which split of the key: 1 for the first shares, 2 after the first re-split',
      wholeNumber(),
    )
    .requiredOption('--share <x...>', 'numbers of the destroyed shares', (x, all: number[] = []) => [
      ...all,
      wholeNumber()(x),
    ])
    .requiredOption('--how <text>', 'how they were destroyed, and the evidence')
    .option('--witness <name>', 'name of a witness')
    .option(...BY_OPTION)
    .example(
      'blackstart escrow destroyed --key ampora-master --generation 1 --share 1 2 3 --how "shredded, DIN 66399 P-7" --witness "Ruth Adeyemi"',
    )
    .handle(
      ({ terminal, writer }, { key, keyVersion, generation, share: shares, how, witness, by }: DestroyedOptions) => {
        recordSharesDestroyed(
          writer().escrow.host,
          { key, version: keyVersion, generation, shares },
          { how, by: actorName(by), witness: witness ?? null },
        );
        terminal.document({ key, generation, destroyed: shares });
        terminal.line(`Recorded: shares ${shares.join(', ')} of generation ${generation} of ${key} were destroyed.`);
      },
    );
}

export function escrowRetireCommand(): CliCommand {
  return new CliCommand('retire')
    .description('retire a key version that no backup needs any more')
    .requiredOption('--key <id>', 'id of the key')
    .requiredOption('--key-version <n>', 'version of the key', wholeNumber())
    .requiredOption('--reason <text>', 'the reason, for the record')
    .option(...BY_OPTION)
    .example('blackstart escrow retire --key ampora-master --key-version 2 --reason "its last backup was deleted"')
    .handle(
      (
        { terminal, writer },
        { key, keyVersion: version, reason, by }: { key: string; keyVersion: number; reason: string; by?: string },
      ) => {
        retireKeyVersion(writer().escrow.host, key, version, reason, actorName(by));
        terminal.document({ key, retired: version });
        terminal.line(`Version ${version} of ${key} is retired.`);
      },
    );
}

export function escrowObserveCommand(): CliCommand {
  return new CliCommand('observe')
    .description('record which key the newest backup was encrypted with, to notice a key rotation')
    .requiredOption('--key <id>', 'id of the escrowed key')
    .requiredOption('--set <id>', 'id of the backup set')
    .requiredOption('--fingerprint <text>', 'key id, recipient or fingerprint that the backup names')
    .option(...BY_OPTION)
    .example('blackstart escrow observe --key ampora-master --set daily --fingerprint sha256:9f86…')
    .handle(
      (
        { terminal, writer },
        { key, set, fingerprint, by }: { key: string; set: string; fingerprint: string; by?: string },
      ) => {
        recordKeyFingerprint(writer().escrow.host, key, parseValue(Id, '--set', set), fingerprint, actorName(by));
        terminal.document({ key, set, fingerprint });
        terminal.line(`The newest backup of ${set} names the key ${fingerprint}.`);
      },
    );
}

export function escrowPlaceCommand(): CliCommand {
  return new CliCommand('place')
    .description('set the folder where runs look for share files, such as a USB stick of the custodians')
    .requiredOption('--key <id>', 'id of the key')
    .option('--folder <dir>', 'folder to search; omit to clear the setting')
    .option(...BY_OPTION)
    .example('blackstart escrow place --key ampora-master --folder /media/custodians')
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
