/** Guesses which headings start a procedure of their own, so that alternatives do not become one sequence. */
import { isBelow, type Row } from './rows.ts';

const NAMED =
  /^(?:scenario|drill|runbook|playbook|case|option|alternative)\b(?! ?s\b).*[\d:—–-]|\b(?:los[st]|losing|failure|outage|corrupt\w*|deleted|breach|compromised?|ransomware)\b/iu;
const GROUP = /\b(?:scenarios|runbooks|playbooks)\b/iu;
const IN_SEQUENCE = /^(?:\d+[.)]|(?:step|stage|phase|part) ?\d)/iu;
/** Every scenario starts or ends with such a section. */
const SHARED =
  /\b(?:before|prepar\w+|first|initial|declar\w+|set ?up|access|general|common|after|post|verif\w+|valid\w+|clean\w*|follow-?up|lessons)\b/iu;

/** @param steps The rows that become steps. */
export function guessScenarios(rows: readonly Row[], steps: readonly Row[]): Set<number> {
  const used = new Set(steps.flatMap(({ parents }) => parents));
  const sections = rows.filter(
    (row) => used.has(row) && !IN_SEQUENCE.test(row.plain.replace(/^[\d.]+ (?=.*(?:loss|fail))/iu, '')),
  );
  const named = sections.filter(({ plain, parents }) => NAMED.test(plain) || GROUP.test(parents.at(-1)?.plain ?? ''));
  const single = named.filter(
    (one) => named.filter((other) => isBelow(other, one)).length < (GROUP.test(one.plain) ? 1 : 2),
  );
  const scenarios = single.filter((one) => !single.some((other) => isBelow(one, other)));
  if (scenarios.length < 2) return new Set();

  const rest = sections.filter(
    (one) => !scenarios.some((other) => one === other || isBelow(one, other) || isBelow(other, one)),
  );
  const childrenOf = (parent: Row): Row[] => rest.filter(({ parents }) => parents.at(-1) === parent);
  const leaves = rest.filter((one) => childrenOf(one).length < 2 && !SHARED.test(one.plain));
  const others = leaves.filter((one) => !leaves.some((other) => isBelow(one, other)));
  return new Set([...scenarios, ...others].map(({ id }) => id));
}
