/** Plans a minimal runbook from five answers. */
import { EngineError } from '../../../contract/errors.ts';
import type { NewRunbookAnswers } from '../../../contract/new-runbook.ts';
import { findSecrets } from '../../base/secrets/find-secrets.ts';
import type { KnownBackup } from '../../runbooks/authoring/known-backup.ts';
import { type Author, formatBlock, toId } from '../../runbooks/authoring/runbook-text.ts';
import { type PlannedStep, SystemPlan } from './system-plan.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { shorten } from '../../../contract/wording.ts';

const tidy = (answer: string): string => shorten(answer.replace(/[\p{Cc}\p{Cf}]/gu, ' '), 1000) || '…';
const byHand = (sentence: string) => ({ kind: 'manual', confirm: escapeTemplate(sentence) }) as const;

function backupCheck(place: string, known: KnownBackup | null): object {
  const probe =
    known === null
      ? {
          title: 'A recent backup exists',
          kind: 'attest',
          statement: escapeTemplate(`I confirmed that a recent backup exists: ${place}`),
        }
      : {
          title: 'The latest backup can be restored',
          kind: 'backup',
          engine: known.engine,
          at: escapeTemplate(known.at),
          level: 'restored',
        };
  return {
    id: 'backup',
    ...probe,
    severity: 'blocker',
    expires: '7d',
    remedy: 'Check the backup job, and try an older backup.',
  };
}

/** @throws EngineError `refused` if an answer contains a password. */
export function planBlank(answers: NewRunbookAnswers, author: Author, known: KnownBackup | null): SystemPlan {
  if (Object.values(answers).some((answer) => findSecrets(answer).length > 0))
    throw new EngineError(
      'refused',
      'An answer appears to contain a password. Runbooks are copied and printed, so they must not contain secrets.',
      {
        hint: 'Remove the password.',
      },
    );
  const what = shorten(tidy(answers.what), 150);
  const tell = tidy(answers.tell);
  const backup = tidy(answers.backup);
  const onto = tidy(answers.onto);
  const works = tidy(answers.works);
  const system = toId(what.replace(/^(?:the|our|my) /iu, ''), 'service');
  const plan = new SystemPlan(system, `${system}-restore`, author);
  // Simulate this in a rehearsal, where the production service would respond regardless of the restore.
  const proof = /^https?:\/\/\S+$/u.test(works)
    ? { kind: 'check', check: { kind: 'http', url: escapeTemplate(works) }, modes: { rehearsal: 'simulate' } }
    : byHand(works);
  const body: (string | PlannedStep)[] = [
    '## Readiness',
    formatBlock('check', backupCheck(backup, known)),
    '## Restore',
    {
      title: 'Check the backup',
      id: 'check-backup',
      ...(known === null ? byHand(`I have the latest backup: ${backup}`) : { kind: 'check', check: 'backup' }),
      budget: '15m',
    },
    {
      title: `Restore to ${onto}`,
      id: 'restore',
      ...byHand(`I restored the latest backup from ${backup} to ${onto}.`),
      budget: '30m',
    },
    'Keep a copy of any data that you overwrite. In a rehearsal, restore to a test system.',
    '### Run the health check',
    formatBlock('step', { id: 'see-it-work', ...proof, budget: '5m', restores_service: true }),
    {
      title: `Notify ${tell}`,
      id: 'notify',
      kind: 'notify',
      audience: 'people',
      budget: '5m',
      template: escapeTemplate(`We have restored ${what}. Changes made since the last backup are lost.`),
    },
    '## Notifications',
    formatBlock('audience', { id: 'people', title: escapeTemplate(tell), channels: ['phone', 'email'] }),
  ];
  const scenario = `We have lost ${what}. The backup is still available.`;
  plan.runbook = { front: { title: `Restore ${what}`, scenario }, body };
  return plan;
}
