/** Writes the text of a runbook from its drafted steps. */
import type { ImportNote } from '../../../../contract/plan-import.ts';
import { mayChangeAnything } from '../../format/drafts/imported-steps.ts';
import { asTitle, escapeMarkdown, formatBlock, shorten, toId } from '../runbook-text.ts';
import type { DraftPhase, DraftStep } from './draft-steps.ts';
import { findPlannedSeconds, toDuration } from './facts.ts';

const USUAL_SECONDS = 300;

export const roleIdOf = (approver: string): string => toId(approver, 'approver');

export function blockOf({ fields, context, approver, asks, isRehearsed, hasKeptTarget }: DraftStep): object {
  const whenRehearsed = hasKeptTarget === true ? { rehearsal: 'run' } : undefined;
  const modes = isRehearsed === true ? whenRehearsed : { rehearsal: 'simulate' };
  if (approver !== undefined) return { kind: 'approve', by: [roleIdOf(approver)], modes };
  if (asks !== undefined) return { kind: 'manual', confirm: asks.prompt, as: asks.name, modes };
  if (fields === null)
    return {
      kind: 'manual',
      confirm: 'I have completed this step.',
      checklist: context.length === 0 ? undefined : context,
      modes,
    };
  return { kind: 'run', ...fields, point_of_no_return: mayChangeAnything(fields) ? true : undefined, modes };
}

/** Returns one line for each distinct message. */
export function summarise(notes: readonly ImportNote[]): string[] {
  return [...Map.groupBy(notes, ({ message }) => message)].map(([message, all]) => {
    const lines = [...new Set(all.flatMap(({ line }) => line ?? []))];
    const at = `${lines.length === 1 ? 'Line' : 'Lines'} ${lines.join(', ')} of the original: `;
    return lines.length === 0 ? message : `${at}${message}`;
  });
}

/** The steps of a stage share its planned time. */
function budgetOf({ seconds }: DraftStep, { title, steps }: DraftPhase): string {
  const planned = findPlannedSeconds(title);
  return toDuration(seconds ?? (planned === undefined ? USUAL_SECONDS : Math.ceil(planned / steps.length / 60) * 60));
}

export interface DraftText {
  text: string;
  /** The first line of each step, and the first one after it. */
  lines: Map<DraftStep, [number, number]>;
}

/** @param head The front matter and the paragraphs before the first stage. */
export function formatDraft(
  head: readonly string[],
  phases: readonly DraftPhase[],
  toBlock: (step: DraftStep) => object,
): DraftText {
  const parts: string[] = [];
  let line = 1;
  const add = (...texts: string[]): void => {
    for (const text of texts.filter((one) => one !== '')) {
      parts.push(text);
      line += text.split('\n').length + 1;
    }
  };
  const ids = new Set<string>();
  const lines = new Map<DraftStep, [number, number]>();
  add(...head);
  for (const [index, phase] of phases.entries()) {
    if (index > 0 || phase.steps.length + phase.prose.length > 0)
      add(`## ${escapeMarkdown(phase.title)}`, ...phase.prose);
    for (const step of phase.steps) {
      const base = toId(step.title, 'step');
      const first = line;
      let id = base;
      for (let count = 2; ids.has(id); count += 1) id = `${base}-${count}`;
      ids.add(id);
      add(
        `### ${escapeMarkdown(asTitle(shorten(step.title, 100)))}`,
        ...step.prose,
        ...step.remarks.map((text) => text.replace(/^/gmu, '> ')),
        formatBlock('step', { id, ...toBlock(step), budget: budgetOf(step, phase) }),
      );
      lines.set(step, [first, line]);
    }
  }
  return { text: `${parts.join('\n\n')}\n`, lines };
}
