/** Form state for a report's audit details, and its conversion to `ReportFacts`. */
import {
  REPORT_FACT_FIELDS,
  REPORT_FACT_NAMES,
  type ReportFactName,
  type ReportFacts,
} from '../../../../electron/contract/report-facts.ts';
import { readTimeField } from '../../components/time-field.ts';
import { COMPLETE } from './texts.ts';

/** Raw input values. An empty string means that the field is not set. */
export const EMPTY_FACTS_DRAFT = {
  reason: '',
  trigger: '',
  severity: '',
  declared_by: '',
  criterion_met: '',
  deactivated_by: '',
  deactivated_at: '',
  third_parties: '',
  data_classes: '',
  assumptions: '',
  exclusions: '',
  witness: '',
  organisation: '',
  authority: '',
  regulator_at: '',
  reviewer: '',
  retention: '',
  next_due: '',
};
export type FactsDraft = typeof EMPTY_FACTS_DRAFT;

/** @param open Report fields that are still empty. */
export function splitFacts(open: readonly string[]): { lacking: ReportFactName[]; others: ReportFactName[] } {
  const isLacking = (name: ReportFactName): boolean => open.includes(REPORT_FACT_FIELDS[name]);
  return { lacking: REPORT_FACT_NAMES.filter(isLacking), others: REPORT_FACT_NAMES.filter((name) => !isLacking(name)) };
}

const TRIGGERS = ['incident', 'scheduled', 'change'] as const;
const SEVERITIES = ['critical', 'high', 'medium', 'low'] as const;

function oneOf<T extends string>(all: readonly T[], text: string): T | undefined {
  return all.find((one) => one === text);
}

/** Returns the non-blank lines, or undefined if there are none. */
function lines(text: string): string[] | undefined {
  const all = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return all.length === 0 ? undefined : all;
}

function line(text: string): string | undefined {
  return text.trim() === '' ? undefined : text.trim();
}

/** Parses one `item: reason` pair per line. */
function exclusions(text: string): ReportFacts['exclusions'] {
  return lines(text)?.map((one) => {
    const [what = '', ...why] = one.split(':');
    return { what: what.trim(), reason: why.join(':').trim() };
  });
}

/** Returns validation errors by field name. */
export function factsDraftProblems(draft: FactsDraft, now: number): Partial<Record<keyof FactsDraft, string>> {
  const problems: Partial<Record<keyof FactsDraft, string>> = {};
  for (const name of ['deactivated_at', 'regulator_at'] as const) {
    const { problem } = readTimeField(draft[name], now).notes;
    if (problem !== null) problems[name] = problem;
  }
  if (draft.next_due.trim() !== '' && !/^\d{4}-\d{2}-\d{2}$/u.test(draft.next_due.trim()))
    problems.next_due = COMPLETE.dateFormat;
  if (exclusions(draft.exclusions)?.some(({ what, reason }) => what === '' || reason === '') === true)
    problems.exclusions = COMPLETE.lineFormat;
  if ((draft.authority.trim() === '') !== (draft.regulator_at.trim() === ''))
    problems.regulator_at = problems.regulator_at ?? COMPLETE.needBoth;
  return problems;
}

/** Returns only the fields that were filled in. An empty field keeps its existing value. */
export function toReportFacts(draft: FactsDraft, now: number): ReportFacts {
  const { at } = readTimeField(draft.regulator_at, now);
  const facts: { [K in keyof ReportFacts]: ReportFacts[K] | undefined } = {
    trigger: oneOf(TRIGGERS, draft.trigger),
    severity: oneOf(SEVERITIES, draft.severity),
    declared_by: line(draft.declared_by),
    criterion_met: line(draft.criterion_met),
    deactivated_by: line(draft.deactivated_by),
    deactivated_at: readTimeField(draft.deactivated_at, now).at ?? undefined,
    third_parties: lines(draft.third_parties),
    data_classes: lines(draft.data_classes),
    assumptions: lines(draft.assumptions),
    exclusions: exclusions(draft.exclusions),
    people:
      line(draft.witness) === undefined
        ? undefined
        : [
            {
              name: draft.witness.trim(),
              part: 'witness',
              ...(line(draft.organisation) === undefined ? {} : { organisation: draft.organisation.trim() }),
            },
          ],
    regulator:
      line(draft.authority) === undefined || at === null ? undefined : { authority: draft.authority.trim(), at },
    reviewer: line(draft.reviewer),
    retention: line(draft.retention),
    next_due: line(draft.next_due),
  };
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined));
}
