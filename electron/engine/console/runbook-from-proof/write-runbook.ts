/** The text of a kept runbook: one check, and the restore by ordinary programs. */
import type { BackupEngine } from '../../../contract/check.ts';
import { isRemoteAddress } from '../../proof/backup/sources/remote/remote-address.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import {
  type Author,
  escapeMarkdown,
  escapeTemplate,
  formatBlock,
  formatFrontMatter,
  shorten,
} from '../../runbooks/authoring/runbook-text.ts';
import { probeFor, BACKUP_SECRET } from '../../proof/backup/probe-for.ts';
import type { BackupProbe } from '../../proof/examine/probe.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { APP_SECRET } from './known-secret.ts';
import { planPgBackRest, planRestic, planSqlite, planTar } from './plan-files.ts';
import { KEY_PASSPHRASE, planInput } from './plan-input.ts';
import { planMariaDb, planMongoDb, planPostgres } from './plan-servers.ts';
import type { BackupInput, PlannedStep, RestoreFacts, RestorePlan } from './restore-plan.ts';
import { repositoryOf, FORMATS } from '../../proof/backup/formats.ts';
import type { AppKeySource } from './app-key.ts';

export const CHECK_ID = 'backup-restores';

export interface RunbookContent extends RestoreFacts, Author {
  id: string;
  name: string;
  engine: BackupEngine;
  questions: Pick<BackupProbe, 'assert' | 'key' | 'max_age'>;
  appKey: AppKeySource | undefined;
}

const afterInput =
  (plan: (facts: RestoreFacts, input: BackupInput) => RestorePlan) =>
  (facts: RestoreFacts): RestorePlan => {
    const input = planInput(facts);
    const own = plan(facts, input);
    return {
      ...input,
      ...own,
      params: { ...input.params, ...own.params },
      scratch: { ...input.scratch, ...own.scratch },
      steps: [...input.steps, ...own.steps],
    };
  };

const PLANNERS: Partial<Record<BackupEngine, (facts: RestoreFacts) => RestorePlan>> = {
  'postgres-custom': afterInput(planPostgres),
  'postgres-plain': afterInput(planPostgres),
  'postgres-dumpall': afterInput(planPostgres),
  mysqldump: afterInput(planMariaDb),
  mongodump: afterInput(planMongoDb),
  sqlite: afterInput(planSqlite),
  tar: afterInput(planTar),
  restic: planRestic,
  pgbackrest: planPgBackRest,
  velero() {
    throw new EngineError('refused', 'A Velero backup can only be restored into a cluster.', {
      hint: 'Write its runbook with: blackstart runbook new',
    });
  },
};

/** The check still proves the backup every night. The person adds the commands. */
const BY_HAND: RestorePlan = {
  steps: [
    {
      title: 'Restore the backup',
      id: 'restore',
      prose: 'Replace this step with the commands of the program that made the backup.',
      confirm: 'I restored the newest copy into a new place, and checked what came back.',
    },
  ],
  cannotRehearse: 'Blackstart has no commands for this kind of backup or this address, so you have to write them.',
};

export function planRestore(content: RunbookContent): RestorePlan {
  const plan = isRemoteAddress(content.proof.backup.pattern) ? undefined : PLANNERS[content.engine];
  return plan?.(content) ?? BY_HAND;
}

function isEncrypted({ engine, proof: { backup }, hasPassphrase }: RunbookContent): boolean {
  if (repositoryOf(engine)?.isAlwaysEncrypted === true || backup.cipher !== undefined) return true;
  return FORMATS[engine].mayHavePassword === true && (hasPassphrase || backup.source.key_file !== undefined);
}

function secretsOf(content: RunbookContent): Record<string, SecretSpec> | undefined {
  const { key_file: keyFile, passphrase_file: file, passphrase_env: env } = content.proof.backup.source;
  const inFile = (path: string, prompt: string, variable?: string): SecretSpec => ({
    sources: [{ file: escapeTemplate(path), variable }, 'prompt'],
    prompt,
  });
  const prompt = 'Passphrase of the backup';
  const passphrase: SecretSpec =
    file === undefined
      ? {
          sources: [...(env === undefined ? [] : [{ env }]), { keychain: `backup/${content.system}` }, 'prompt'],
          prompt,
        }
      : inFile(file, prompt);
  const secrets: Record<string, SecretSpec> = {};
  if (isEncrypted(content)) {
    const binary = content.proof.backup.cipher?.kind === 'openpgp' ? { binary: true } : {};
    secrets[BACKUP_SECRET] =
      keyFile === undefined ? passphrase : { ...inFile(keyFile, 'Key of the backup'), ...binary };
    if (keyFile !== undefined && content.hasPassphrase) secrets[KEY_PASSPHRASE] = passphrase;
  }
  const { appKey } = content;
  if (appKey !== undefined) secrets[APP_SECRET] = inFile(appKey.file, 'Key of the application', appKey.variable);
  return Object.keys(secrets).length === 0 ? undefined : secrets;
}

function formatCheck(content: RunbookContent): string {
  const {
    engine,
    questions,
    proof: { backup },
  } = content;
  const check = {
    id: CHECK_ID,
    title: 'The newest backup restores',
    ...probeFor({ ...backup.source, at: backup.pattern }, engine),
    level: questions.key !== undefined ? 'key-proven' : questions.assert === undefined ? 'restored' : 'asserted',
    cipher: isEncrypted(content) ? { secret: BACKUP_SECRET, answer: backup.cipher } : undefined,
    ...questions,
    severity: 'blocker',
    expires: '3d',
    remedy: 'Look at the backup job, and prove an older copy. If the data has changed on purpose, correct the limit.',
  };
  return formatBlock('check', fillNestedTemplates(check, escapeTemplate) ?? check);
}

/** @param tried ids of the steps that have worked @param why the others have not */
export function writeRunbook(
  content: RunbookContent,
  plan: RestorePlan,
  tried: ReadonlySet<string>,
  why: string | null,
): string {
  const { id, name, system, proof, now } = content;
  const { params, scratch, env_pass, steps } = plan;
  // A backup that is too large for this laptop was not timed, so a slow disk is assumed: 10 MB a second.
  const expectedMs = Number(proof.evidence['projected_ms'] ?? Number(proof.evidence['size'] ?? 0) / 10_000);
  const minutes = Math.max(5, Math.ceil((2 * expectedMs) / 60_000));
  const formatStep = (step: PlannedStep): string[] => {
    const { title, prose = '', id: stepId, ...fields } = step;
    const block = {
      id: stepId,
      kind: 'confirm' in fields ? 'manual' : 'run',
      ...fields,
      budget: ['restore', 'download', 'decrypt', 'start'].includes(stepId) ? `${minutes}m` : '2m',
      ...(step === steps.at(-1) ? { restores_service: true } : {}),
    };
    return [`### ${title}`, `${tried.has(stepId) ? '' : '**Untried.** '}${prose}`.trim(), formatBlock('step', block)];
  };
  const day = now.toISOString().slice(0, 10);
  const scenario = `The data of ${name} is lost. Its backup is still there.`;
  const parts = [
    formatFrontMatter(
      { id, title: `Restore ${name}`, system, scenario, params, secrets: secretsOf(content), scratch, env_pass },
      content,
    ),
    why === null
      ? `Every command below worked in a rehearsal on ${day}.`
      : `Steps marked **Untried** had not worked in a rehearsal when this was saved on ${day}. ${escapeTemplate(escapeMarkdown(shorten(why, 400)))}`,
    'To finish this draft, add `targets: { rto: 1h, rpo: 24h }`, the steps that start your application, and whom to notify.',
    '## Before the day',
    formatCheck(content),
    '## Restore',
    ...steps.flatMap(formatStep),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}
