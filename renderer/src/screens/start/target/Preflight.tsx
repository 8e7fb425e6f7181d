/** Shows the pre-flight check: the cells of a system's row, and every problem with its fix. */
import { Fragment } from 'react';
import type { IncidentCheck, SystemCheck } from '../../../../../electron/contract/incident-check.ts';
import type { TargetFinding } from '../../../../../electron/contract/target-tests.ts';
import type { RebuildFinding, Site } from '../../../../../electron/contract/rebuild.ts';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { CommandText } from '../../../components/CommandText.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { nameSystems } from '../../../wording.ts';
import { OUTCOME_TONES } from '../TargetTests.tsx';
import { PLACES } from '../texts.ts';
import { PREFLIGHT } from './texts.ts';

type Outcome = RebuildFinding['outcome'];

const WORST_FIRST = ['fail', 'unknown', 'warn', 'pass'] as const;
const FACTS = 4;
const MAX_UNFOLDED = 2;

const worstFirst = <F extends { outcome: Outcome }>(findings: readonly F[]): F[] =>
  findings.toSorted((a, b) => WORST_FIRST.indexOf(a.outcome) - WORST_FIRST.indexOf(b.outcome));

const isFailedLogin = ({ about, outcome }: Pick<TargetFinding, 'about' | 'outcome'>): boolean =>
  about === 'login' && outcome !== 'pass';

function Fact({ outcome, children }: { outcome: Outcome; children: string }) {
  return (
    <span className="fact">
      <Glyph tone={OUTCOME_TONES[outcome]} />
      <span className="sr">{PLACES.outcomes[outcome]}</span>
      {children}
    </span>
  );
}

/** Returns why a row has no results, or null if it has some. */
function findBlank({ targets, rebuild }: SystemCheck, hasHostKeys: boolean): string | null {
  const findings = targets.flatMap((target) => target.findings);
  if (findings.length === 0) return PREFLIGHT.untestable;
  if (rebuild?.host_key !== undefined) return PREFLIGHT.hostKey;
  const isBlank = rebuild === null ? findings.every(isFailedLogin) : findings.some(isFailedLogin);
  return isBlank ? (hasHostKeys ? PREFLIGHT.outcomes.unknown : PREFLIGHT.noAnswer) : null;
}

interface CellsProps {
  kind: Site;
  /** A text stands in for a check that has no result. */
  check: SystemCheck | string;
  hasHostKeys: boolean;
}

export function PreflightCells({ kind, check, hasHostKeys }: CellsProps) {
  const blank = typeof check === 'string' ? check : findBlank(check, hasHostKeys);
  if (blank !== null || typeof check === 'string')
    return (
      <td colSpan={FACTS}>
        <span className="fact">
          <Glyph tone={blank === PREFLIGHT.noAnswer ? 'red' : 'grey'} />
          {blank}
        </span>
      </td>
    );
  const { rebuild, targets } = check;
  if (rebuild === null)
    return (
      <td colSpan={FACTS}>
        {targets.map(({ title, findings }) => (
          <div key={title} className="facts">
            <span className="t3">{capitalize(title)}</span>
            {findings.map((one, index) => (
              <Fragment key={index}>
                <Fact outcome={one.outcome}>{isFailedLogin(one) ? PREFLIGHT.noAnswer : one.words}</Fact>
                {one.command !== undefined && <CommandText commands={[one.command]} />}
              </Fragment>
            ))}
          </div>
        ))}
      </td>
    );
  return Object.keys(PREFLIGHT.columns[kind]).map((about) => {
    const findings = rebuild.findings.filter((one) => one.about === about);
    const outcome = worstFirst(findings)[0]?.outcome ?? 'unknown';
    const brief = outcome === 'pass' ? findings.flatMap((one) => one.brief ?? []).join('; ') : '';
    return (
      <td key={about}>
        <span className="fact">
          <Glyph tone={OUTCOME_TONES[outcome]} />
          {brief || PREFLIGHT.outcomes[outcome]}
        </span>
      </td>
    );
  });
}

interface Problem {
  system: string;
  outcome: Outcome;
  text: string;
  fix: string | null;
}

function listProblems({ systems, conflicts, host_keys, backups = [], refused_logins = [] }: IncidentCheck): Problem[] {
  // An unknown host key and a refused login have their own prompts.
  const hasPrompt = host_keys.length + refused_logins.length > 0;
  // A replaced address changes the config, so it is listed although it passes.
  const isListed = ({ about, outcome }: Pick<TargetFinding, 'about' | 'outcome'>): boolean =>
    about === 'login' && hasPrompt ? false : outcome !== 'pass' || about === 'address';
  const ofSystems = systems.flatMap(({ system, targets, rebuild }) => {
    const logins = targets.flatMap(({ findings }) => findings.filter(isFailedLogin));
    const findings = rebuild?.findings ?? logins.map(({ words, ...one }) => ({ ...one, text: words, fix: null }));
    return findings.flatMap((one) => (isListed(one) ? [{ system, ...one }] : []));
  });
  return worstFirst([
    ...ofSystems,
    // The card for the backups says why one could not be listed.
    ...backups.flatMap((one) => (one.outcome === 'unknown' ? [] : { ...one, fix: null })),
    ...conflicts.flatMap((one) => one.systems.map((system) => ({ system, ...one }))),
  ]);
}

/** A site has a line for each address on each server, so those are folded. */
export function PreflightProblems({ check }: { check: IncidentCheck }) {
  const all = listProblems(check);
  const replaced = all.filter(({ outcome }) => outcome === 'pass');
  const hasNames = check.systems.length > 1;
  if (replaced.length <= MAX_UNFOLDED)
    return <ProblemList problems={all} label={PREFLIGHT.findings} hasNames={hasNames} />;
  const problems = all.filter(({ outcome }) => outcome !== 'pass');
  const addresses = new Set(check.systems.flatMap(({ rebuild }) => Object.keys(rebuild?.addresses ?? {})));
  return (
    <>
      <ProblemList problems={problems} label={PREFLIGHT.findings} hasNames={hasNames} />
      <details className="folded">
        <summary>{PREFLIGHT.replaced(addresses.size)}</summary>
        <ProblemList problems={replaced} label={PREFLIGHT.addresses} hasNames={hasNames} />
      </details>
    </>
  );
}

/** The systems on one host often have the same problem, which is listed once. */
function ProblemList({ problems, label, hasNames }: { problems: Problem[]; label: string; hasNames: boolean }) {
  const groups = [...Map.groupBy(problems, ({ text }) => text).values()];
  return groups.length === 0 ? null : (
    <ul className="server-findings" aria-label={label}>
      {groups.flatMap((same) =>
        same.slice(0, 1).map(({ outcome, text, fix }) => (
          <li key={text}>
            <Glyph tone={OUTCOME_TONES[outcome]} />
            <span>
              <span className="sr">{PLACES.outcomes[outcome]}</span>
              {hasNames && <b className="med">{nameSystems(same)}:</b>} {text} <span className="t2">{fix}</span>
            </span>
          </li>
        )),
      )}
    </ul>
  );
}
