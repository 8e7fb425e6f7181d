/** The table of health checks: what has not passed comes first, and a long list of passes is folded. */
import { type ReactNode, useState } from 'react';
import { type HealthResult, ORIGIN_LABELS } from '../../../../electron/contract/health-results.ts';
import {
  HEALTH_TEXTS,
  type HealthTable as TableData,
  nameOwnersOf,
  splitRows,
  type TableRow,
} from '../../../../electron/contract/health-table.ts';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { HEALTH, RESULT_LOOKS } from './texts.ts';
import './health.css';

export function ResultWord({
  result = 'skipped',
  children,
}: {
  result: HealthResult | undefined;
  children?: ReactNode;
}) {
  return <StatusWord state={RESULT_LOOKS[result]}>{children}</StatusWord>;
}

function Row({ row }: { row: TableRow }) {
  const { name, origin, production, result, detail, owners } = row;
  return (
    <tr className={`is-${result}`}>
      <td>
        {owners.length > 0 && <span className="t2">{nameOwnersOf(row)}: </span>}
        {name}
        {detail !== '' && <p className="s12 t2">{detail}</p>}
      </td>
      <td className="t2 nw">{ORIGIN_LABELS[origin]}</td>
      <td>
        <ResultWord result={production} />
      </td>
      <td>
        <ResultWord result={result} />
      </td>
    </tr>
  );
}

/** @param site The heading of the last column. */
export function HealthTable({ table, site }: { table: TableData; site: string }) {
  const [isUnfolded, setUnfolded] = useState(false);
  const { shown, rest } = splitRows(table);
  return (
    <>
      <Table
        className="health-table"
        columns={[HEALTH_TEXTS.check, HEALTH_TEXTS.origin, HEALTH_TEXTS.production, site]}
      >
        {(isUnfolded ? table.rows : shown).map((row, index) => (
          <Row key={index} row={row} />
        ))}
      </Table>
      {rest.length > 0 && (
        <p className="card-foot">
          <button type="button" className="plain" aria-expanded={isUnfolded} onClick={() => setUnfolded(!isUnfolded)}>
            {isUnfolded ? HEALTH.showFewer : HEALTH_TEXTS.morePassed(rest.length)}
          </button>
        </p>
      )}
    </>
  );
}
