/** The systems table, with the recoverability, recovery time and data loss of each system. */
import type { SystemRow } from '../../../../electron/contract/home.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { Meter } from '../../components/Measures.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useQuery } from '../../engine-context.ts';
import { formatMinutes, systemName } from '../../wording.ts';
import { RecoverButton } from './RecoverButton.tsx';
import { ANSWER_LOOKS, SYSTEMS } from './texts.ts';
import { MarkUpButton } from './MarkUpButton.tsx';

interface FigureProps {
  value: number | null;
  target: number | null;
  note(target: number, isOver: boolean): string;
}

function Figure({ value, target, note }: FigureProps) {
  const isOver = value !== null && target !== null && value > target;
  return (
    <td>
      <div className={`figure${value === null ? ' t2' : isOver ? ' tx c-red' : ''}`}>
        {value === null ? SYSTEMS.notKnown : formatMinutes(value)}
      </div>
      {value !== null && target !== null && <Meter value={value} target={target} />}
      <div className="sub">{target === null ? SYSTEMS.noTarget : note(target, isOver)}</div>
    </td>
  );
}

export function Systems({ label, systems }: { label: string; systems: readonly SystemRow[] }) {
  const needsTitles = systems.some(({ runbooks }) => runbooks.length > 1);
  const titles = useQuery('runbook.list', needsTitles ? {} : null).result?.runbooks ?? [];
  return (
    <section className="card scroll-x" aria-label={label}>
      <Table className="sys" columns={SYSTEMS.columns}>
        {systems.map((row) => (
          <tr key={row.system} className={row.recoverable === 'no' ? 'bad' : undefined}>
            <td>
              <ScreenLink className="name" to={{ screen: 'system', runbook: row.runbooks[0] ?? '' }}>
                {systemName(row.system)}
              </ScreenLink>
              <div className="sub">{SYSTEMS.about(row)}</div>
            </td>
            <td>
              <StatusWord state={{ ...ANSWER_LOOKS[row.recoverable], word: row.answer }} />
              <div className="why">{row.because}</div>
            </td>
            <Figure value={row.takes_s} target={row.rto_s} note={SYSTEMS.target} />
            <Figure value={row.lost_s} target={row.rpo_s} note={SYSTEMS.allowed} />
            <td className="num">
              <div className="row system-actions">
                <MarkUpButton row={row} />
                <RecoverButton row={row} titles={titles} />
              </div>
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}
