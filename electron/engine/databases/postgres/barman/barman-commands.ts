/** Builds the Barman and barman-cloud commands for a manual restore. */
import { posix } from 'node:path';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { configureRecovery, startCommands, stopOf } from '../replay/start-commands.ts';
import { isS3Address } from '../../../backups/sources/s3/s3-address.ts';
import type { StockCommand, StockCommandInputs } from '../../../backups/commands/stock-command.ts';

const INCREMENT_ADVICE =
  'The backup is incremental. Barman runs pg_combinebackup, and needs a staging path in its configuration.';

/** `barman recover` cannot read the layout of barman-cloud, whose own tools read the bucket directly. */
export const isCloudBucket = (at: string, { barman_cloud: isCloud }: BackupFacts): boolean =>
  isCloud === true && isS3Address(at);

export function barmanCommands(inputs: StockCommandInputs): StockCommand[] {
  const isCloud = isCloudBucket(inputs.input.file, inputs.evidence);
  return [...(isCloud ? cloudCommands(inputs) : recoverCommands(inputs)), ...startCommands(inputs.folder)];
}

function recoverCommands({ input, copy, folder, evidence }: StockCommandInputs): StockCommand[] {
  const stop = stopOf(evidence);
  const options = [
    ...(stop === null ? [] : [`--target-${stop.type}=${stop.value}`, '--target-action=promote']),
    ...(evidence.timeline === undefined ? [] : [`--target-tli=${evidence.timeline}`]),
  ];
  return [
    { comment: 'Run this on a host where Barman is configured for the repository.' },
    ...(evidence.is_increment === true ? [{ comment: INCREMENT_ADVICE }] : []),
    ...(stop?.why ?? []),
    { run: ['barman', 'recover', ...options, posix.basename(input.file), copy, folder] },
  ];
}

function cloudCommands({ input, copy, folder, evidence, source }: StockCommandInputs): StockCommand[] {
  const { endpoint, region, ca } = source;
  const server = [
    ...(endpoint === undefined ? [] : [`--endpoint-url=${endpoint}`]),
    posix.dirname(input.file),
    posix.basename(input.file),
  ];
  const variables = {
    AWS_ACCESS_KEY_ID: 'ACCESS_KEY_ID',
    AWS_SECRET_ACCESS_KEY: 'SECRET_ACCESS_KEY',
    ...(region === undefined ? {} : { AWS_DEFAULT_REGION: region }),
    ...(ca === undefined ? {} : { AWS_CA_BUNDLE: ca }),
  };
  const fetch = ['barman-cloud-wal-restore', ...server].map(shellWord).join(' ').replaceAll('%', '%%');
  return [
    { comment: 'The server needs these variables too, because it downloads the WAL.' },
    { variables },
    { run: ['barman-cloud-restore', ...server, copy, folder] },
    ...configureRecovery(folder, `${fetch} %f %p`, evidence),
  ];
}
