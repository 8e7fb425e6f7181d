/** The plan's view of the findings. Those with the same owner, level and fix share a row, which saves paper. */
import {
  describeFinding,
  type Finding,
  findingsFor,
  isToDo,
  labelOf,
  nameOwners,
  SINGLE_POINT_CODES,
} from '../../../contract/findings.ts';
import type { PlanGap } from '../../../contract/recovery-plan.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import type { PlanFacts } from './plan-facts.ts';
import { withoutLaptopPaths } from './safe-text.ts';
import { listKitFiles, titleOf } from './shared-parts.ts';

/** Other parts of Blackstart name a system after its id, as in "the backups of Shop and Wiki". The plan uses its title. */
export function withTitles(text: string, { systems }: PlanFacts): string {
  const titles = new Map(
    systems.flatMap(({ id, title }) => [id, systemName(id)].map((name) => [name, title] as const)),
  );
  if (titles.size === 0) return text;
  const names = [...titles.keys()].toSorted((a, b) => b.length - a.length).join('|');
  const name = String.raw`\b(?:${names})(?![\w/-]|\.\w)`;
  const list = new RegExp(String.raw`(?<=\b(?:of|for|with|lacks|has) )${name}(?:(?:, | and )${name})*`, 'gu');
  return text.replace(list, (found) => found.replace(new RegExp(name, 'gu'), (one) => titles.get(one) ?? one));
}

/** The plan in a kit is written before that kit is recorded, so the findings do not know yet that it has the keys. */
function isFixedByKit({ code, systems }: Finding, facts: PlanFacts): boolean {
  if (code !== 'key-on-laptop' || facts.kit?.lacksKeyShares !== false) return false;
  return facts.systems
    .filter(({ id }) => systems.includes(id))
    .every(({ id, secrets }) =>
      secrets.every(
        ({ name, escrowed, kept }) => escrowed.length + kept.length + listKitFiles(facts, id, name).length > 0,
      ),
    );
}

function gapCodeOf({ code }: Finding): PlanGap['code'] {
  if (code === 'not-rehearsed') return code;
  return SINGLE_POINT_CODES.some((one) => one === code) ? 'single-point' : 'status';
}

function toRows(findings: readonly Finding[], facts: PlanFacts): PlanGap[] {
  const groups = Map.groupBy(findings, (one) =>
    JSON.stringify([one.systems, one.server, labelOf(one), gapCodeOf(one), one.action]),
  );
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const { systems, action } = first;
    const owner = joinWithAnd(systems.map((id) => titleOf(facts, id))) || nameOwners(first);
    const described = [...new Set([first, ...others].map(describeFinding))].join(' ');
    const text = withoutLaptopPaths(withTitles(described, facts), facts.laptop.folders);
    const fix = withTitles(action?.title ?? 'Review it in Blackstart', facts);
    return { code: gapCodeOf(first), systems, text: `${owner}: ${labelOf(first)}. ${text}`, fix: `${fix}.` };
  });
}

export function viewFindings(facts: PlanFacts): { gaps: PlanGap[]; settled: PlanGap[] } {
  const findings = findingsFor('plan', facts.findings).filter((one) => !isFixedByKit(one, facts));
  const settled = findings.filter((one) => !isToDo(one));
  return { gaps: toRows(findings.filter(isToDo), facts), settled: toRows(settled, facts) };
}
