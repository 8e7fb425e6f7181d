/** Copies a step of an example, or quotes its commands for the generated step that replaces it. */
import { shellPipeline } from '../../../../contract/quoting.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { WrittenStep } from '../../../../contract/written-step.ts';
import { escapeMarkdown, formatFence } from '../../../runbooks/authoring/runbook-text.ts';
import { OF_CHECK_ALONE } from '../../../runbooks/system-file/rehearsed-steps.ts';
import type { PlannedStep } from '../system-plan.ts';
import { withInlineHealthCheck } from './adopt-health-checks.ts';
import type { ExampleNames } from './example-names.ts';
import type { StepChange } from './template-file.ts';

type Fields = Record<string, unknown>;

const PRINTED_COMMAND = /^```(?:sh|bash)\n.*?^```$/gmsu;
const OF_DOCUMENT = "The document's command, with its example names:";

export const writtenOf = ({ written, block }: Step): WrittenStep => written ?? WrittenStep.parse(block);

export const joinParagraphs = (...texts: (string | undefined)[]): string => texts.filter(Boolean).join('\n\n');

/** Quoted text is never run, so it must not make a run ask for a parameter. */
export function asQuoted({ fit }: ExampleNames, text: string): string {
  return text.replace(/\{\{\{\{|\{\{(?:secret_file:)?([\w.-]+)[\w|]*\}\}/gu, (whole, name: string | undefined) =>
    name === undefined || fit.values.get(name) ? whole : name.toUpperCase(),
  );
}

export const withLabelledCommands = (prose: string): string => prose.replace(PRINTED_COMMAND, `${OF_DOCUMENT}\n\n$&`);

/** Returns the commands that the document prints, or else the one that the example runs. */
export function quoteCommands(names: ExampleNames, step: Step): string {
  const printed = step.prose.match(PRINTED_COMMAND);
  if (printed !== null) return asQuoted(names, joinParagraphs(OF_DOCUMENT, ...printed));
  const written = writtenOf(step);
  if (written.kind !== 'run' && written.kind !== 'secret') return '';
  const stages = ('pipe' in written ? written.pipe : undefined) ?? (written.run === undefined ? [] : [written.run]);
  const lines = stages.map((stage) => (Array.isArray(stage) ? stage : stage.run).map((word) => asQuoted(names, word)));
  return lines.length === 0 ? '' : joinParagraphs("The example's command:", formatFence('sh', shellPipeline(lines)));
}

export const quoteTitle = (title: string): string => `“${escapeMarkdown(title)}”`;

/** Keeps the example's title in view where the step has another one. */
export function describeReplaced(step: Step, { title }: StepChange): string | undefined {
  return title === undefined ? undefined : `This step replaces ${quoteTitle(step.title)}.`;
}

export function withChange(fields: Fields, { with: changed = {} }: StepChange): Fields {
  const kept = (changed['kind'] ?? fields['kind']) === fields['kind'] ? fields : { id: fields['id'] };
  return Object.fromEntries(Object.entries({ ...kept, ...changed }).filter(([, value]) => value != null));
}

/** A readiness check would count towards the verdict, although only this step needs it. */
export function withInlineCheck(fields: Fields, { checks }: Runbook, adopted: readonly string[]): Fields {
  const check = checks.find(({ id }) => id === fields['check'] && !adopted.includes(id));
  if (check === undefined) return fields;
  const { written, block } = check;
  if (written?.kind === 'command')
    return {
      ...fields,
      kind: 'run',
      check: undefined,
      on: 'on' in written ? written.on : undefined,
      run: written.run,
      verify: written.verify,
    };
  const probe = Object.entries(written ?? block).filter(([field]) => !OF_CHECK_ALONE.test(field));
  return { ...fields, check: Object.fromEntries(probe) };
}

/** Returns null if the system lacks something that the step needs. */
export function adoptStep(names: ExampleNames, step: Step, changed: Fields, change: StepChange): PlannedStep | null {
  const fields = withInlineHealthCheck(names, changed);
  const restore = fields['kind'] === 'restore' ? names.restoreOf(String(fields['on'])) : null;
  if (restore === undefined || !names.isAvailable(fields)) return null;
  const source = restore && { backup: restore.backup, only: restore.only, database: restore.database };
  const block = WrittenStep.parse(names.translate(withChange({ ...fields, ...source }, {})));
  const prose =
    change.prose === undefined
      ? withLabelledCommands(step.prose)
      : joinParagraphs(change.prose, quoteCommands(names, step));
  const text = joinParagraphs(describeReplaced(step, change), String(names.translate(prose)));
  return { ...block, title: change.title ?? step.title, prose: text };
}
