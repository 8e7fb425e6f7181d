/** Restores into a folder. The folder must be new, so nothing is overwritten. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import { BACKUP_SECRET } from '../../proof/backup/probe-for.ts';
import { isS3Address } from '../../proof/backup/sources/s3/s3-address.ts';
import { AWS_VARIABLES, KEY_FILE, TEMPORARY_FOLDER } from './plan-input.ts';
import { type BackupInput, countStep, type PlannedStep, type RestoreFacts, type RestorePlan } from './restore-plan.ts';
import { extractTar } from '../../proof/backup/formats/tar/tar-commands.ts';
import { writePlain } from '../../proof/backup/stock/stock-command.ts';
import { resticRestore } from '../../proof/backup/formats/restic-commands.ts';
import { pgBackRestRestore } from '../../proof/backup/formats/pgbackrest/pgbackrest-commands.ts';

function intoNewFolder({ into, system }: RestoreFacts, steps: PlannedStep[]): RestorePlan {
  const prose =
    'This fails if the folder exists, so nothing is overwritten. Do not skip it: start again with another folder.';
  return {
    params: {
      folder: {
        type: 'string',
        default: escapeTemplate(join(into, `${system}-restored`)),
        rehearsal: '{{scratch.dir.path}}/restored',
        pattern: '^(/|[A-Za-z]:)',
        confirm: true,
        prompt: 'Full path of a new folder to restore into',
      },
    },
    scratch: TEMPORARY_FOLDER,
    steps: [{ title: 'Create the folder', id: 'create', prose, run: ['mkdir', '-m', '700', '{{folder}}'] }, ...steps],
  };
}

function countFiles({ counts }: RestoreFacts): PlannedStep {
  const min = Math.max(
    1,
    counts.reduce((sum, { number }) => sum + (number?.min ?? 0), 0),
  );
  return {
    title: 'Count and compare',
    id: 'count',
    pipe: [
      ['find', '{{folder}}', '-type', 'f'],
      ['wc', '-l'],
    ],
    verify: [{ title: 'The files came back', number: { min } }],
  };
}

export function planTar(facts: RestoreFacts, input: BackupInput): RestorePlan {
  const program = extractTar(input, '{{folder}}');
  return intoNewFolder(facts, [{ title: 'Unpack the archive', id: 'restore', ...program }, countFiles(facts)]);
}

export function planSqlite(facts: RestoreFacts, input: BackupInput): RestorePlan {
  const file = `{{folder}}/${facts.system}.db`;
  const program = writePlain(input, file);
  const journals = ['wal', 'journal']
    .filter((end) => existsSync(`${facts.proof.copy.at ?? ''}-${end}`))
    .map((end) => ({
      title: `Copy its ${end} file`,
      id: end,
      prose: 'Skip this if the copy has none.',
      run: ['cp', `{{backup}}-${end}`, `${file}-${end}`],
    }));
  const ask = ['sqlite3', '-list', '-noheader', file];
  return intoNewFolder(facts, [
    { title: 'Copy the database', id: 'restore', ...program },
    ...journals,
    {
      title: 'Check the file',
      id: 'check-file',
      run: [...ask, 'PRAGMA integrity_check'],
      verify: [{ stdout: { equals: 'ok' } }],
    },
    countStep(facts, ask),
  ]);
}

export function planRestic(facts: RestoreFacts): RestorePlan {
  const {
    backup: { pattern, source },
    evidence,
  } = facts.proof;
  const { stanza } = source;
  const [tags = [], paths = []] = [evidence['tags'], evidence['paths']].map((list) =>
    [list].flat().filter((one) => typeof one === 'string'),
  );
  const host =
    typeof evidence['host'] === 'string' && stanza?.startsWith(evidence['host']) === true
      ? [`--host=${evidence['host']}`]
      : [];
  const named = paths.filter((path) => stanza?.includes(path)).map((path) => `--path=${path}`);
  const series = stanza !== undefined && tags.includes(stanza) ? [`--tag=${stanza}`] : [...host, ...named];
  const region = source.region === undefined ? undefined : escapeTemplate(source.region);
  const repository = { at: escapeTemplate(pattern), source: { ...source, region }, keyFile: KEY_FILE };
  const run = resticRestore({ ...repository, copy: '{{snapshot}}', folder: '{{folder}}' }, series.map(escapeTemplate));
  const plan = intoNewFolder(facts, [{ title: 'Restore the snapshot', id: 'restore', run }, countFiles(facts)]);
  return {
    ...plan,
    params: { snapshot: { type: 'string', default: 'latest', prompt: 'Snapshot to restore' }, ...plan.params },
    ...(isS3Address(pattern) ? { env_pass: AWS_VARIABLES } : {}),
  };
}

export function planPgBackRest(facts: RestoreFacts): RestorePlan {
  const { backup, evidence } = facts.proof;
  const stanza = typeof evidence['stanza'] === 'string' ? evidence['stanza'] : '';
  const isRemote = isS3Address(backup.pattern);
  const repository = isRemote ? null : escapeTemplate(backup.pattern);
  const env = { PGBACKREST_REPO1_CIPHER_TYPE: 'aes-256-cbc', PGBACKREST_REPO1_CIPHER_PASS: { secret: BACKUP_SECRET } };
  const plan = intoNewFolder(facts, [
    {
      title: 'Create the folders of the server',
      id: 'folders',
      run: ['mkdir', '-m', '700', '{{folder}}/data', '{{folder}}/tablespaces'],
    },
    {
      title: 'Restore the newest backup',
      id: 'restore',
      run: pgBackRestRestore(repository, escapeTemplate(stanza), '{{folder}}'),
      ...(backup.cipher === undefined ? {} : { env }),
      verify: [{ file: '{{folder}}/data/global/pg_control', exists: true }],
    },
    {
      title: 'Start PostgreSQL',
      id: 'start',
      prose:
        'Give the folder to the account of PostgreSQL. The server reads its log from the repository, so it needs the same access and passphrase. Archiving is off until you switch it on.',
      confirm: 'I started PostgreSQL on {{folder}}/data, and its recovery has ended.',
      modes: { rehearsal: 'simulate' },
    },
  ]);
  return isRemote
    ? { ...plan, cannotRehearse: 'pgBackRest needs the object store and its keys in pgbackrest.conf.' }
    : plan;
}
