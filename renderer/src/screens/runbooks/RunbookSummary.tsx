/** A half-page summary to read before starting: when to use the runbook, its prerequisites, stages and approvers. */
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { formatDuration } from '../../../../electron/contract/wording.ts';
import { Pairs, SideSection } from '../../components/SideSection.tsx';
import { Table } from '../../components/Table.tsx';
import { summariseRunbook } from './summarise-runbook.ts';
import { SUMMARY } from './texts.ts';

const NAMED_CHECKS = 5;

export function RunbookSummary({ runbook, called }: { runbook: Runbook; called: readonly Runbook[] }) {
  const { scenario, activation, targets } = runbook.front;
  const { people, programs, material, secrets, values, lines, approvals, missingCalls } = summariseRunbook(
    runbook,
    called,
  );
  const more = material.length > NAMED_CHECKS ? [SUMMARY.more(material.length - NAMED_CHECKS)] : [];
  const needs = Object.entries({
    [SUMMARY.material]: [...material.slice(0, NAMED_CHECKS), ...more].join('; '),
    [SUMMARY.programs]: programs.join(', '),
    [SUMMARY.secrets]: secrets.join(', '),
    [SUMMARY.values]: values.join('; '),
    [SUMMARY.people]: people.join(', '),
  }).flatMap(([name, text]): [string, string][] => (text === '' ? [] : [[name, text]]));
  const others = called.filter(({ path }) => path !== runbook.path).map(({ front }) => front.title);
  return (
    <section className="card in-short" aria-label={SUMMARY.title}>
      <div>
        <SideSection title={SUMMARY.when}>
          <p>{scenario}</p>
          {activation !== undefined && <p>{activation.criterion}</p>}
          {activation?.by !== undefined && <p>{SUMMARY.declaredBy(activation.by)}</p>}
          <p className="med">{SUMMARY.targets(targets?.rto, targets?.rpo)}</p>
        </SideSection>
        <SideSection title={SUMMARY.needs}>
          {needs.length === 0 ? <p>{SUMMARY.nothingNeeded}</p> : <Pairs rows={needs} />}
        </SideSection>
      </div>
      <div>
        <SideSection title={SUMMARY.lines}>
          <Table columns={SUMMARY.columns}>
            {lines.map(({ id, number, title, range, noReturn, target_s }) => (
              <tr key={id}>
                <td>{number}</td>
                <td>
                  <b className="med">{title}</b>{' '}
                  {noReturn && <span className="tx c-amber nw">({SUMMARY.noReturn})</span>}
                </td>
                <td className="nw">{range}</td>
                <td className="num nw">{target_s === null ? '–' : formatDuration(target_s)}</td>
              </tr>
            ))}
          </Table>
          {others.length > 0 && <p className="t2">{SUMMARY.calls(others)}</p>}
          {missingCalls.map((id) => (
            <p key={id} className="tx c-red">
              {SUMMARY.missingCall(id)}
            </p>
          ))}
        </SideSection>
        <SideSection title={SUMMARY.approves}>
          {approvals.length === 0 && <p>{SUMMARY.nobody}</p>}
          {approvals.map(([who, numbers]) => (
            <p key={who}>
              {who}: {SUMMARY.inSteps(numbers)}
            </p>
          ))}
        </SideSection>
      </div>
    </section>
  );
}
