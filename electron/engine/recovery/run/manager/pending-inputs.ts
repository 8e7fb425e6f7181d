/** Pure functions that describe the user input a run is waiting for, both as a sentence and as answers file entries. */
import { toSentence } from '../../../../contract/wording.ts';
import type { RunView, StepView } from '../../../../contract/run.ts';
import type { Person } from '../../../../contract/audit-log.ts';
import { eligibleApprovers, missingApprovals } from '../../../../contract/run/approvals.ts';
import type { Answers } from './answers.ts';
import { describeHostKey, hostKeyAdvice } from '../../../../contract/host-key.ts';
import { describeExample } from '../../../../contract/run/command-prompts.ts';

export interface PendingInput {
  step: string;
  /** A sentence such as `Step pw requires the secret "Password of postgres".` */
  words: string;
  /** Null if the input cannot be supplied in an answers file. */
  answers: Answers | null;
  /** Preparation steps, for example to keep a secret out of the file. */
  before?: { words: string; command?: string }[];
}

export interface AnsweringPerson {
  /** The name to record in the audit log. */
  by: string;
  people: readonly Person[];
}

/** Lists all steps that are waiting for user input, failed steps first. */
export function listPendingInputs(view: RunView, answering: AnsweringPerson): PendingInput[] {
  const needsDecision = ({ state }: StepView): boolean => state === 'failed' || state === 'unknown';
  const open = view.steps.filter((step) => step.waiting_for !== null);
  return [...open.filter(needsDecision), ...open.filter((step) => !needsDecision(step))].map((step) =>
    needOf(view, step, answering),
  );
}

function needOf(view: RunView, step: StepView, answering: AnsweringPerson): PendingInput {
  const { id } = step;
  const need = (words: string, answers: Answers | null): PendingInput => ({
    step: id,
    words: `Step ${id} ${words}`,
    answers,
  });
  const reason = step.has_corrupt_files === true ? 'Restore only the intact files' : 'The cause was fixed';
  const retry: Answers = { failures: { [id]: [{ do: 'retry', reason, by: answering.by }] } };
  switch (step.waiting_for) {
    case 'answer':
      return step.state === 'failed'
        ? need(`failed: ${toSentence(step.reason ?? 'no reason given')}`, retry)
        : need(`was deferred${step.reason === undefined ? '' : ` (${step.reason})`} and is now due.`, retry);
    case 'outcome':
      return need(
        'was interrupted, and its outcome is unknown. Check the target system, then retry the step or mark it as done.',
        retry,
      );
    case 'confirmation':
      return need(
        `requires confirmation: ${toSentence(step.asks?.kind === 'manual' ? step.asks.confirm : step.title)}`,
        {
          confirmations: { [id]: confirmation(step) },
        },
      );
    case 'message':
      return need(
        `requires you to notify ${step.asks?.kind === 'notify' ? step.asks.audience : 'the audience'} and record who was contacted.`,
        { confirmations: { [id]: { note: 'WHO WAS REACHED' } } },
      );
    case 'decision': {
      const { question = step.title, options = [] } = step.asks?.kind === 'decide' ? step.asks : {};
      return {
        ...need(
          `requires a decision: ${question} ${options.map(({ id: option, label }) => `${option} (${label})`).join(' or ')}.`,
          { decisions: { [id]: 'choose-one' } },
        ),
        before: [{ words: `Replace choose-one with ${options.map(({ id: option }) => option).join(' or ')}.` }],
      };
    }
    case 'secret': {
      const { secret, prompt, sources } =
        step.asks?.kind === 'secret' ? step.asks : { secret: 'secret', prompt: step.title, sources: [] };
      const tried = sources.filter((source) => source !== 'prompt');
      const variable = secret.toUpperCase();
      const what = `requires the secret "${prompt}"${tried.length === 0 ? '' : `, which was not found in: ${tried.join(', ')}`}.`;
      const isOnlyEscrowed = tried.length === sources.length && tried.some((source) => source.startsWith('escrow '));
      if (isOnlyEscrowed) return need(what, { secrets: { [secret]: { shares: ['FILE', 'FILE'] } } });
      return {
        ...need(what, { secrets: { [secret]: { env: variable } } }),
        before: [typeHidden(`the secret "${prompt}"`, variable)],
      };
    }
    case 'attestation':
      return need(
        `requires confirmation: ${toSentence(step.asks?.kind === 'attest' ? step.asks.statement : step.title)}`,
        { attestations: { [id]: { by: answering.by, note: 'WHAT YOU SAW' } } },
      );
    case 'walk':
      return need('belongs to an attended rehearsal. Resume it in a terminal or in the window.', null);
    case 'host-key':
      return hostKeyNeed(step, answering, need);
    case 'point-of-no-return':
      return need(`${describeRisk(step)} To start it, type its ID: ${id}.`, { point_of_no_return: { [id]: id } });
    case 'confirm-first':
      return need('is not known to be read-only, and requires confirmation.', { point_of_no_return: { [id]: id } });
    case 'parameter':
      return parameterNeed(step, need);
    case 'approval':
      return approvalNeed(view, step, answering, need);
    case 'third-party':
      return need(`is blocked: ${toSentence(step.reason ?? 'waiting for a third party')}`, {
        failures: { [id]: [{ do: 'skip', reason: 'The recovery can continue without this step', by: answering.by }] },
      });
    case 'start':
    case null:
      return need('is ready to start.', {});
  }
}

function describeRisk({ reason }: StepView): string {
  return reason === undefined ? 'cannot be undone.' : `requires your agreement. ${reason}`;
}

function parameterNeed(
  { asks }: StepView,
  need: (words: string, answers: Answers | null) => PendingInput,
): PendingInput {
  if (asks?.kind !== 'parameter') return need('requires a value.', null);
  const hint = asks.example === null ? '' : ` ${describeExample(asks.example)}`;
  return {
    ...need(`requires a value for "${asks.label}".`, { params: { [asks.name]: '' } }),
    before: [{ words: `Enter the value of ${asks.name} between the quotes.${hint}` }],
  };
}

function hostKeyNeed(
  { asks }: StepView,
  { by }: AnsweringPerson,
  need: (words: string, answers: Answers | null) => PendingInput,
): PendingInput {
  if (asks?.kind !== 'host-key') return need('is waiting for a host key to be accepted.', null);
  return {
    ...need(`is waiting for a host key to be accepted. ${describeHostKey(asks)}`, {
      host_keys: { [asks.host]: { fingerprint: asks.fingerprint, by } },
    }),
    before: [{ words: hostKeyAdvice(asks) }],
  };
}

function approvalNeed(
  { mode, operator }: RunView,
  step: StepView,
  { people }: AnsweringPerson,
  need: (words: string, answers: Answers | null) => PendingInput,
): PendingInput {
  const { id, approvals_needed: gate } = step;
  const roles = (gate?.by ?? []).join(' or ');
  const missing = Math.max(1, missingApprovals(step));
  const able = eligibleApprovers(people, step, operator?.id ?? null);
  const words = `requires ${missing === 1 ? 'an approval' : `${missing} approvals`} from people registered as ${roles}`;
  if (able.length < missing)
    return need(
      `${words}, but ${able.length === 0 ? 'no registered person can approve' : `only ${able.length} can approve`}. To add an approver, run: blackstart people enroll "NAME" --role ${gate?.by[0] ?? 'approver'}.`,
      null,
    );
  if (mode === 'live' && gate?.not_self === true)
    return need(
      `${words}. In a live run, approvers must enter their passphrase. Run the command below in a terminal, or use the window.`,
      null,
    );
  const asked = able
    .slice(0, missing)
    .map((person, index) => ({ person, variable: `APPROVER${missing === 1 ? '' : index + 1}` }));
  return {
    ...need(`${words}.`, {
      approvals: { [id]: asked.map(({ person, variable }) => ({ by: person.id, credential_env: variable })) },
    }),
    before: asked.map(({ person, variable }) => typeHidden(`the passphrase of ${person.name}`, variable)),
  };
}

function typeHidden(what: string, variable: string): { words: string; command: string } {
  return {
    words: `First enter ${what} (input is hidden):`,
    command: `read -rs ${variable} && export ${variable}`,
  };
}

function confirmation({ asks }: StepView): NonNullable<Answers['confirmations']>[string] {
  if (asks?.kind !== 'manual') return {};
  if (asks.evidence === 'value') return { note: 'THE VALUE' };
  return {
    ...(asks.checklist.length === 0 ? {} : { checklist: true }),
    ...(asks.evidence === 'note' ? { note: 'WHAT YOU SAW' } : asks.evidence === null ? {} : { evidence: 'FILE' }),
  };
}

/** Merges several sets of answers into one file. A later answer for the same step overrides an earlier one. */
export function mergeAnswers(all: readonly Answers[]): Answers {
  const joined: Record<string, Record<string, unknown>> = {};
  for (const answers of all)
    for (const [part, entries] of Object.entries(answers)) joined[part] = { ...joined[part], ...entries };
  return joined;
}
