/** Turns a plan into the text of its files. */
import { EngineError } from '../../../contract/errors.ts';
import type { Step } from '../../../contract/runbook.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import { withEntries, withStepsAt, withTopField } from '../../runbooks/authoring/extend-text.ts';
import {
  asProse,
  escapeMarkdown,
  formatBlock,
  formatFrontMatter,
  formatYaml,
} from '../../runbooks/authoring/runbook-text.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { parseOrReuse } from '../../runbooks/format/parse-recent.ts';
import type { ParsedRunbook } from '../../runbooks/format/parse.ts';
import { type PlannedRunbook, SECTIONS, type SystemPlan } from './system-plan.ts';

const NEEDS_LIST = /\bneeds:(?:\s*\[[^\]]*\]|(?:\n *- [\w-]+$)+)/gmu;

/** The planned steps that have not succeeded in a rehearsal, and the reason. */
export interface Untried {
  steps: readonly string[];
  why: string;
}

export interface PlanTexts {
  runbook: string;
  /** Keyed by their path in the runbook's folder. */
  beside: Map<string, string>;
}

export function writePlan(plan: SystemPlan, untried: Untried | null = null): PlanTexts {
  const { runbook: planned, id, system, author } = plan;
  const beside = new Map(plan.beside);
  const systemText = writeSystemFile(plan);
  if (systemText !== null) beside.set(plan.systemFile, systemText);
  if (typeof planned === 'string')
    return {
      beside,
      runbook: plan.steps.length === 0 ? planned : withSteps(plan, { beside, runbook: planned }, untried),
    };
  const front = formatFrontMatter({ id, system, ...planned.front }, author).replace(/^draft: true$/mu, (line) =>
    planned.toFinish === undefined ? line : `${line} # ${planned.toFinish}`,
  );
  return { beside, runbook: `${front}\n\n${formatBody(planned.body, untried)}\n` };
}

export function parsePlanned(path: string, { runbook, beside }: PlanTexts): ParsedRunbook {
  return parseOrReuse(Buffer.from(runbook), path, (file) => {
    const text = beside.get(file);
    return text === undefined ? readBesideOnDisk(path)(file) : Buffer.from(text);
  });
}

function writeSystemFile({ system, systemFile, beside, settings, entries }: SystemPlan): string | null {
  const { title, targets, depends_on, ...rest } = settings;
  const given = beside.get(systemFile);
  if (given === undefined && title === undefined) return null;
  const withFields = (text: string, fields: object): string =>
    Object.entries(fields).reduce((all, [field, value]) => withTopField(all, field, value), text);
  const head = withFields(given ?? `${formatYaml({ blackstart: 1, system })}\n`, { title, targets, depends_on });
  return withFields(
    SECTIONS.reduce((all, field) => withEntries(all, field, entries[field]), head),
    rest,
  );
}

function formatBody(body: PlannedRunbook['body'], untried: Untried | null = null): string {
  const isUntried = (step: PlannedRunbook['body'][number]): boolean =>
    typeof step !== 'string' && untried?.steps.includes(step.id) === true;
  const first = body.find(isUntried);
  const paragraphs = body.flatMap((step) => {
    if (typeof step === 'string') return step;
    const { title, prose = '', id, kind, ...fields } = step;
    const mark = isUntried(step) ? `**Untested.** ${step === first ? asProse(untried?.why ?? '') : ''}` : '';
    return [`### ${escapeMarkdown(title)}`, prose, mark.trim(), formatBlock('step', { id, kind, ...fields })];
  });
  return paragraphs.filter((text) => text !== '').join('\n\n');
}

/**
 * Inserts the new steps between parallel restores and the step that waits for them. A new folder may be inside any
 * restored one, so it follows them all. Returns null if the list of that step cannot be extended.
 */
function withStepsAtJoin(
  plan: SystemPlan,
  texts: PlanTexts,
  { last, join }: { last: Step; join: Step },
  untried: Untried | null,
): string | null {
  const added = plan.steps.at(-1)?.id ?? '';
  const extended = texts.runbook.replace(NEEDS_LIST, (list) => {
    if (!list.split(/[^\w-]+/u).includes(last.id)) return list;
    return list.replace(/\[\s*|\n *- /u, (start) => `${start}${added}${start.startsWith('[') ? ', ' : start}`);
  });
  const steps = plan.steps.map((step, index) => (index === 0 ? { ...step, needs: join.needs } : step));
  const text = withStepsAt(extended, 'after', last.id, formatBody(steps, untried));
  const parsed = text === null ? null : parsePlanned(plan.path, { ...texts, runbook: text }).runbook;
  return parsed?.steps.find(({ id }) => id === join.id)?.needs.includes(added) === true ? text : null;
}

/**
 * Inserts the new steps next to the last restore step, so a later step depends on them and they count towards the
 * recovery time.
 */
function withSteps(plan: SystemPlan, texts: PlanTexts, untried: Untried | null): string {
  const steps = parsePlanned(plan.path, { ...texts, beside: plan.beside }).runbook?.steps ?? [];
  const last = steps.findLast(({ id, block }) => stageRequestOf(block) !== undefined || id.startsWith('restore'));
  const join = steps.find(({ block }) => last !== undefined && block.needs?.includes(last.id) === true);
  const isJoined = join !== undefined && last !== undefined && last.block.restores_service !== true;
  const joined =
    isJoined && last.block.when === undefined ? withStepsAtJoin(plan, texts, { last, join }, untried) : null;
  if (joined !== null) return joined;
  const ways = last?.block.restores_service === true ? (['before'] as const) : (['after', 'before'] as const);
  for (const where of last?.block.when === undefined ? ways : []) {
    const text = withStepsAt(texts.runbook, where, last?.id ?? '', formatBody(plan.steps, untried));
    if (text === null) continue;
    const { runbook } = parsePlanned(plan.path, { ...texts, runbook: text });
    if (runbook?.steps.some(({ needs }) => needs.includes(plan.steps.at(-1)?.id ?? '')) !== false) return text;
  }
  throw new EngineError(
    'refused',
    `Nothing was saved: cannot determine where to add the restore step in ${plan.path}.`,
    {
      hint: 'Save the backup as a new system, and call its runbook from the existing one.',
    },
  );
}
