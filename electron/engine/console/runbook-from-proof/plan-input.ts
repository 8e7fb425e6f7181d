/** How ordinary programs find the newest copy, decrypt it and unpack it. Pipes keep the plain content off the disk. */
import { homedir } from 'node:os';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { isS3Address } from '../../backup/sources/s3/s3-address.ts';
import type { BackupInput, RestoreFacts } from './restore-plan.ts';
import { awsCommand } from '../../backup/stock/fetch-commands.ts';
import { gpgUnlock, hasAgeIdentity, through, throughLayer } from '../../backup/stock/layer-commands.ts';

const fileOf = (secret: string): string => `{{secret_file:${secret}}}`;
const AWS_VARIABLES = [
  'AWS_PROFILE',
  'AWS_ACCESS_KEY_ID',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  'AWS_DEFAULT_REGION',
  'AWS_CA_BUNDLE',
];
export const TEMPORARY_FOLDER = { dir: { kind: 'directory', temporary: true } } as const;

export function planInput(facts: RestoreFacts): BackupInput {
  const { backup, copy } = facts.proof;
  const type = isFolder(copy.at ?? backup.pattern) ? 'directory' : 'file';
  const local: BackupInput = {
    params: {
      backup: { type, glob: escapeTemplate(backup.pattern), pick: 'newest-backup', prompt: 'Backup to restore' },
    },
    steps: [],
    file: '{{backup}}',
    stages: [],
  };
  return backup.layers.reduce(
    (input, layer) => openLayer(input, layer, facts),
    isS3Address(backup.pattern) ? fromStore(facts) : local,
  );
}

function withWorkFolder(input: BackupInput): BackupInput {
  const work = {
    type: 'string',
    default: '{{run_dir}}',
    rehearsal: '{{scratch.dir.path}}',
    prompt: 'Folder for a working copy; empty it afterwards',
  } as const;
  return { ...input, params: { ...input.params, work }, scratch: TEMPORARY_FOLDER };
}

function fromStore({ proof: { backup } }: RestoreFacts): BackupInput {
  const [bucket = '', ...path] = backup.pattern.slice('s3://'.length).split('/');
  const pattern = path.join('/');
  const aws = awsCommand(backup.source);
  const expression = pattern.replace(
    /\[[^\]]+\]|[*?.+^$(){}|\\]/gu,
    (sign) => ({ '*': '[^/]*', '?': '.' })[sign] ?? (sign.length > 1 ? sign : `\\${sign}`),
  );
  const { credentials = '' } = backup.source;
  // without keys, aws would wait for a service that only machines in its cloud have
  const env = {
    AWS_EC2_METADATA_DISABLED: 'true',
    ...(/^[\w-]+$/u.test(credentials) ? { AWS_PROFILE: credentials } : {}),
  };
  const prefix = escapeTemplate(pattern.replace(/[*?[].*$/su, ''));
  return withWorkFolder({
    env_pass: AWS_VARIABLES,
    file: '{{work}}/backup',
    stages: [],
    steps: [
      {
        title: 'Find the copy that was stored last',
        id: 'find',
        prose: 'The program aws takes its keys from the environment or from its profile.',
        run: [
          ...aws,
          's3api',
          'list-objects-v2',
          `--bucket=${bucket}`,
          `--prefix=${prefix}`,
          '--query=reverse(sort_by(Contents, &LastModified))[].Key',
          '--output=json',
        ],
        env,
        capture: { newest: { regex: `"(${expression})"`, type: 'string' } },
      },
      {
        title: 'Download it',
        id: 'download',
        run: [...aws, 's3', 'cp', '--no-progress', `s3://${bucket}/{{newest}}`, '{{work}}/backup'],
        env,
      },
    ],
  });
}

function openLayer(input: BackupInput, layer: string, facts: RestoreFacts): BackupInput {
  const { cipher, source } = facts.proof.backup;
  if (layer === 'split')
    throw new EngineError('refused', 'Blackstart cannot write the steps that join a split file.', {
      hint: 'Write its runbook with: blackstart runbook new',
    });
  if (layer === 'gpg' && source.key_file !== undefined) return openGpgByKey(input, facts);
  if (layer !== 'age' || hasAgeIdentity(cipher)) return throughLayer(input, layer, cipher, fileOf(facts.secret));
  const file = '{{work}}/decrypted';
  return withWorkFolder({
    ...input,
    file,
    steps: [
      ...input.steps,
      { title: 'Decrypt the backup', id: 'decrypt', run: ['age', '--decrypt', '-o', file, input.file], tty: true },
    ],
    cannotRehearse:
      'The program age takes a passphrase only from a person. Rehearse the runbook in the window, and type it there.',
  });
}

function openGpgByKey(input: BackupInput, { secret, hasPassphrase }: RestoreFacts): BackupInput {
  const gpg = ['gpg', '--batch', '--homedir={{keyring}}'];
  const keyring = {
    type: 'string',
    default: escapeTemplate(join(homedir(), '.gnupg')),
    rehearsal: '{{scratch.dir.path}}',
    prompt: 'Folder of GnuPG; the key stays there',
  } as const;
  const steps = [
    ...input.steps,
    { title: 'Import the key', id: 'import-key', run: [...gpg, '--import', fileOf(secret)] },
  ];
  return through({ ...input, steps, params: { ...input.params, keyring }, scratch: TEMPORARY_FOLDER }, [
    ...gpg,
    ...(hasPassphrase ? gpgUnlock(fileOf(`${secret}_passphrase`)) : []),
    '--decrypt',
  ]);
}
