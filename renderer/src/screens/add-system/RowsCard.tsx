/** The systems that a scan has found, in recovery order. */
import type { ProposedRow, ServerProposal } from '../../../../electron/contract/add-server.ts';
import { Card } from '../../components/Card.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Flag, textOr } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { ROWS } from './texts.ts';

interface Props {
  proposal: Pick<ServerProposal, 'rows' | 'needs_backups'>;
  /** The row whose details are shown. */
  shown?: string | null;
  isBusy: boolean;
  onSelect?(row: string, isSelected: boolean): unknown;
  onShow?(row: string | null): unknown;
}

export function RowsCard({ proposal: { rows, needs_backups }, shown, isBusy, onSelect, onShow }: Props) {
  return (
    <Card title={ROWS.title} className="proposed-rows">
      <Table columns={ROWS.columns}>
        {rows.map(({ id, name, state, runs_as, address, depends_on, data, details }) => (
          <tr key={id}>
            <td>
              <label className="tick med">
                <input
                  type="checkbox"
                  checked={state === 'selected' || state === 'added'}
                  disabled={onSelect === undefined || state === 'added' || state === 'unreadable'}
                  // A disabled box would lose the keyboard focus while its row is read.
                  aria-disabled={isBusy}
                  onChange={(event) => isBusy || onSelect?.(id, event.target.checked)}
                />
                {name}
              </label>
            </td>
            <td className="t3">{runs_as}</td>
            <td>{textOr(address || null, ROWS.none)}</td>
            <td>{textOr(depends_on.join(', ') || null, ROWS.none)}</td>
            <td>
              <Data data={data} isSearched={!needs_backups} />
            </td>
            <td className="num">
              {details !== null && (
                <button
                  type="button"
                  className="btn"
                  aria-label={ROWS.detailsOf(name)}
                  aria-expanded={id === shown}
                  disabled={isBusy}
                  onClick={() => onShow?.(id === shown ? null : id)}
                >
                  {ROWS.details}
                </button>
              )}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}

function Data({ data: { state, text }, isSearched }: { data: ProposedRow['data']; isSearched: boolean }) {
  if (state === 'open' && isSearched) return <Flag tone="red">{text}</Flag>;
  if (state !== 'ok') return <span className="t3">{text}</span>;
  return (
    <span className="row t2">
      <Glyph tone="green" />
      {text}
    </span>
  );
}
