import { useState } from 'react';
import type { TableGroup } from '../../../../electron/contract/prove.ts';
import { Button } from '../../components/Buttons.tsx';
import { Table } from '../../components/Table.tsx';
import { formatCount, formatMoment, TABLES } from './texts.ts';
import { partDisplayName } from '../../../../electron/contract/proof-tree.ts';

const LARGEST = 8;
const EMPTY = 3;

/** Shows the largest tables and the empty ones, which are the most likely to indicate a problem. */
export function ReturnedTables({ group }: { group: TableGroup }) {
  const { tables } = group;
  const [showsAll, setShowsAll] = useState(false);
  const sorted = [...tables].sort((a, b) => b.rows - a.rows);
  const shown = showsAll
    ? sorted
    : [
        ...sorted.filter(({ rows }) => rows > 0).slice(0, LARGEST),
        ...sorted.filter(({ rows }) => rows === 0).slice(0, EMPTY),
      ];
  return (
    <section className="card" aria-label={TABLES.labelOf(group)}>
      <Table columns={TABLES.columns(group)} className="counted">
        {shown.map(({ name, rows, newest }) => (
          <tr key={name}>
            <td className="med anywhere">{partDisplayName(name)}</td>
            <td className="num">{rows === 0 ? TABLES.empty : formatCount(rows)}</td>
            <td className="num t2 nw">{newest === null ? TABLES.noDate : formatMoment(newest.at)}</td>
          </tr>
        ))}
      </Table>
      {shown.length < tables.length && (
        <p className="card-foot">
          <Button onPress={() => setShowsAll(true)}>{TABLES.showAll(tables.length)}</Button>
        </p>
      )}
    </section>
  );
}
