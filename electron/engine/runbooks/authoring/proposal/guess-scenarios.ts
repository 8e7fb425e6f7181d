/** Guesses which headings start a procedure of their own, so that alternatives do not become one sequence. */
import type { ImportChoices } from '../../../../contract/plan-import.ts';
import { type DecidedRow, isBelow, type Row } from './rows.ts';

export type SectionRoles = ReadonlyMap<number, Pick<DecidedRow, 'role' | 'question'>>;

const NAMED =
  /^(?:scenario|drill|runbook|playbook|case|option|alternative)\b(?! ?s\b).*[\d:—–-]|\b(?:los[st]|losing|failure|outage|corrupt\w*|deleted|breach|compromised?|ransomware)\b/iu;
const GROUP = /\b(?:scenarios|runbooks|playbooks)\b/iu;
const IN_SEQUENCE = /^(?:\d+[.)]|(?:step|stage|phase|part) ?\d)/iu;
/** Every scenario starts or ends with such a section. */
const SHARED =
  /\b(?:before|prepar\w+|first|initial|declar\w+|set ?up|access|general|common|after|post|verif\w+|valid\w+|clean\w*|follow-?up|lessons)\b/iu;

const PROCEDURE = /recover|restor|rebuild|fail ?over|fail ?back|roll ?back|procedure/iu;

const areSiblings = (a: Row, b: Row): boolean => a.parents.at(-1) === b.parents.at(-1);
const startOf = ({ plain }: Row): string | undefined => /^(?:\S+ ){3}/u.exec(plain.toLowerCase())?.[0];

/** Headings name an event, or start with the same three words, as in "Restore a database from ...". */
function findPlainScenarios(sections: readonly Row[]): Row[] {
  const hasTwin = (one: Row): boolean =>
    startOf(one) !== undefined &&
    sections.some((other) => other !== one && areSiblings(one, other) && startOf(one) === startOf(other));
  const named = sections.filter(
    (one) => NAMED.test(one.plain) || GROUP.test(one.parents.at(-1)?.plain ?? '') || hasTwin(one),
  );
  const single = named.filter(
    (one) => named.filter((other) => isBelow(other, one)).length < (GROUP.test(one.plain) ? 1 : 2),
  );
  const scenarios = single.filter((one) => !single.some((other) => isBelow(one, other)));
  return scenarios.length < 2 ? [] : scenarios;
}

/**
 * Once there is a scenario, any other section with steps is shared by all, a scenario too, or kept for reference.
 * @param steps The rows that become steps.
 */
export function guessScenarios(
  rows: readonly Row[],
  steps: readonly Row[],
  chosen: ImportChoices['roles'],
): SectionRoles {
  const used = new Set(steps.flatMap(({ parents }) => parents));
  const sections = rows.filter(
    (row) => used.has(row) && !IN_SEQUENCE.test(row.plain.replace(/^[\d.]+ (?=.*(?:loss|fail))/iu, '')),
  );
  const scenarios = [...findPlainScenarios(sections), ...rows.filter(({ id }) => chosen[id] === 'scenario')];
  if (scenarios.length === 0) return new Map();

  const rest = sections.filter(
    (one) => !scenarios.some((other) => one === other || isBelow(one, other) || isBelow(other, one)),
  );
  const outermost = rest.filter((one) => !rest.some((other) => isBelow(one, other)));
  const unshared = outermost.filter(({ plain }) => !SHARED.test(plain));
  const procedures = unshared.filter(
    (one) => PROCEDURE.test(one.plain) || scenarios.some((other) => areSiblings(one, other)),
  );
  const split = (one: Row): Row[] => {
    const children = rest.filter(({ parents }) => parents.at(-1) === one);
    return children.length < 2 ? [one] : children.filter(({ plain }) => !SHARED.test(plain)).flatMap(split);
  };
  const roles = new Map<number, Pick<DecidedRow, 'role' | 'question'>>();
  for (const one of unshared.filter((section) => !procedures.includes(section))) {
    const hasCommands = steps.some((step) => step.kind === 'code' && isBelow(step, one));
    roles.set(one.id, { role: 'reference', question: hasCommands ? 'Is this a procedure of its own?' : null });
  }
  for (const { id } of [...scenarios, ...procedures.flatMap(split)])
    roles.set(id, { role: 'scenario', question: null });
  return roles;
}
