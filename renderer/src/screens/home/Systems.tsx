/** The systems table, with the verdict, the five prerequisites, the recovery time and the data loss of each system. */
import type { ReactNode } from 'react';
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { Prerequisite } from '../../../../electron/contract/prerequisites.ts';
import {
  formatRecoveryDuration,
  isWithinRto,
  describeBasis,
  expectedSeconds,
} from '../../../../electron/contract/recovery-time.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Meter } from '../../components/Measures.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { formatMinutes, systemName } from '../../wording.ts';
import { MarkUpButton } from './MarkUpButton.tsx';
import { PREREQUISITE_LOOKS, SYSTEMS } from './texts.ts';
import { VERDICT_LOOKS } from '../../components/texts.ts';

interface FigureProps {
  text: string | null;
  objective: 'RTO' | 'RPO';
  target: number | null;
  /** Null if the figure must not be compared with the objective. */
  compared: number | null;
  children: ReactNode;
}

function Figure({ text, objective, target, compared, children }: FigureProps) {
  const excess = compared === null || target === null ? 0 : compared - target;
  return (
    <td>
      <div className="measure">
        <span className={`figure${text === null ? ' t2' : excess > 0 ? ' tx c-red' : ''}`}>
          {text ?? SYSTEMS.notKnown}
        </span>
        <span className="sub">{SYSTEMS.objective(objective, target)}</span>
      </div>
      {compared !== null && target !== null && <Meter value={compared} target={target} />}
      {excess > 0 && <div className="sub">{SYSTEMS.exceeds(objective, excess)}</div>}
      <div className="sub">{children}</div>
    </td>
  );
}

function Figures({ row: { recovery_time: time, rto_s, lost_s, rpo_s } }: { row: SystemRow }) {
  return (
    <>
      <Figure
        text={time === null ? null : formatRecoveryDuration(time)}
        objective="RTO"
        target={rto_s}
        compared={time === null || isWithinRto(time) === null ? null : expectedSeconds(time)}
      >
        {time === null ? SYSTEMS.notRehearsed : capitalize(describeBasis(time))}
      </Figure>
      <Figure text={lost_s === null ? null : formatMinutes(lost_s)} objective="RPO" target={rpo_s} compared={lost_s}>
        {lost_s !== null && SYSTEMS.verifiedBackup}
      </Figure>
    </>
  );
}

function Row({ row }: { row: SystemRow }) {
  return (
    <tr>
      <td>
        <ScreenLink className="name" to={{ screen: 'system', runbook: row.main_runbook }}>
          {systemName(row.system)}
        </ScreenLink>
        <div className="sub">{SYSTEMS.about(row)}</div>
      </td>
      <td>
        <StatusWord state={{ ...VERDICT_LOOKS[row.verdict], word: row.answer }} />
        <div className="why">{row.because}</div>
        {row.single_points.map(({ code, text }) => (
          <div key={code} className="why tx c-amber" title={text}>
            {SYSTEMS.singlePoints[code]}
          </div>
        ))}
        {row.is_left_down === true && (
          <div className="why">
            <MarkUpButton row={row} />
          </div>
        )}
      </td>
      {Prerequisite.options.map((prerequisite) => {
        const { state, summary } = row.prerequisites[prerequisite];
        const { word, ...look } = PREREQUISITE_LOOKS[state];
        return (
          <td key={prerequisite} className="prerequisite">
            <div className={`is-${state}`} title={summary}>
              <Glyph {...look} />
              {word}
            </div>
          </td>
        );
      })}
      <Figures row={row} />
    </tr>
  );
}

export function Systems({ label, systems }: { label: string; systems: readonly SystemRow[] }) {
  return (
    <section className="card scroll-x" aria-label={label}>
      <Table className="sys" columns={SYSTEMS.columns}>
        {systems.map((row) => (
          <Row key={row.system} row={row} />
        ))}
      </Table>
    </section>
  );
}
