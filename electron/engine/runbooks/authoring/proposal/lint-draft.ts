/** Shows the linter's advice beside the imported commands, and leaves those that it rejects to a person. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import { lintRunbook } from '../../format/lint.ts';
import { escapeMarkdown, escapeTemplate, formatFence, shorten } from '../runbook-text.ts';
import { wordSet } from '../source.ts';
import type { DraftStep, StepDrafter } from './draft-steps.ts';
import { blockOf, formatDraft } from './format-draft.ts';

/** Rules that apply to the structure of the draft rather than to the imported commands. */
const OWN_RULES = wordSet('unreviewed shell pace');
/** Rules that also apply when the command is run manually. */
const TYPED_RULES = /^(?:psql-|pg-restore-|pgbackrest-|velero-|rds-engine|s3-glob|rollout-undo|kubectl-)/u;

/** Removes the target, because the draft is linted without its system file. */
function withoutPlace(fields: DraftStep['fields']): DraftStep['fields'] {
  return fields?.on === undefined ? fields : { ...fields, on: undefined, cwd: '/' };
}

/**
 * Suggests corrected commands for lint rules that have a known fix. A suggestion is shown next to the step and never
 * applied automatically.
 */
const CORRECTIONS: Readonly<Record<string, (command: string) => string>> = {
  'psql-on-error-stop': (text) => text.replace(/\bpsql(?=\s|$)/u, 'psql -v ON_ERROR_STOP=1'),
  'psql-several-statements': (text) =>
    text.replace(/(?:-c|--command)[ =](["'])(.*?)\1(?=\s|$)/su, (_all, quote: string, sql: string) =>
      (sql.trim().match(/(?:'[^']*'|[^;])+/gu) ?? []).map((one) => `-c ${quote}${one.trim()}${quote}`).join(' '),
    ),
  'psql-in-pod': (text) => text.replace(/\bpsql(?=\s|$)/u, 'psql -U <account> -d <database>'),
  'tty-flag': (text) => text.replace(/ (?:-it|-ti|-i -t|-t|--tty(?:=true)?)(?=\s)/u, ' -i'),
  'velero-wait': (text) => text.replace(/restore create|create restore/u, '$& --wait'),
  'velero-from-backup': (text) => text.replace(/--from-backup[ =](?:\$\([^)]*\)|\S)+/u, '--from-schedule <schedule>'),
  'pgbackrest-target': (text) =>
    text
      .replace('--target-time', text.includes('--type') ? '--target' : '--type=time --target')
      .replace(/ ?(?:UTC|GMT)\b/u, '+00'),
  'rds-engine': (text) => text.replace(/restore-db-\S+/u, '$& --engine <engine>'),
  'kubectl-namespace': (text) => text.replace(/\bkubectl /u, '$&-n <namespace> '),
  'rollout-undo-revision': (text) => text.replace('rollout undo', '$& --to-revision=<revision>'),
  'follow-without-timeout': (text) =>
    text.replace(/(\b(?:logs|tail|journalctl)\b.*?) (?:-[fF]|--follow)(?=\s|$)/u, '$1'),
  'moving-tag': (text) => text.replace(':latest', '@sha256:<digest>'),
  'git-pull': (text) => text.replace(/^git pull\b.*/mu, 'git fetch && git checkout <commit>'),
};

/** Returns the corrected command, or null if none of the rules has a correction for it. */
function correctCommand(command: string, rules: readonly string[]): string | null {
  const corrected = [...new Set(rules)].reduce((text, rule) => CORRECTIONS[rule]?.(text) ?? text, command);
  return corrected === command ? null : corrected;
}

/** Adds lint findings to each step. A command that causes a lint error becomes a manual step. */
export function addLinterRemarks(front: string, drafter: StepDrafter, at: Date): void {
  const lint = (toBlock: typeof blockOf): [DraftStep, LintFinding[]][] => {
    const { text, lines } = formatDraft([front], drafter.phases, toBlock);
    const { findings } = lintRunbook(Buffer.from(text), 'imported.runbook.md', { at });
    return [...lines].map(([step, [from, to]]) => [
      step,
      findings.filter(({ line, rule }) => line >= from && line < to && !OWN_RULES.has(rule)),
    ]);
  };
  const asCommand = (step: DraftStep): object =>
    blockOf(
      step.command === null
        ? step
        : {
            ...step,
            fields: withoutPlace(step.fields) ?? { run: ['bash', '-c', escapeTemplate(step.command.slice(0, 4000))] },
          },
    );
  for (const [step, findings] of lint(asCommand)) {
    const known = findings.filter(({ rule }) => step.fields !== null || TYPED_RULES.test(rule));
    const error = known.find(({ severity }) => severity === 'error');
    if (error !== undefined) {
      drafter.leaveToPerson(step, error.message);
      continue;
    }
    step.remarks.push(
      ...known.map(({ message, fix }) => `**Warning:** ${escapeMarkdown(shorten(`${message} ${fix}`, 600))}`),
    );
    const corrected = correctCommand(
      step.command ?? '',
      known.map(({ rule }) => rule),
    );
    if (corrected !== null)
      step.remarks.push(`Suggested command (not applied; edit the step to use it):\n${formatFence('sh', corrected)}`);
  }
}
