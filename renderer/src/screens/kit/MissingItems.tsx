/** Lists items that checks require but the kit lacks, and files removed since the previous kit. */
import type { KitFile, MissingItem } from '../../../../electron/contract/kit.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { MISSING, shortList } from './texts.ts';

function Items({ items }: { items: readonly MissingItem[] }) {
  return (
    <Table columns={MISSING.columns}>
      {items.map(({ kind, what, severity, needed_by }) => (
        <tr key={`${kind} ${what}`}>
          <td className="nw">
            <StatusWord state={MISSING[severity]} />
          </td>
          <td>{kind}</td>
          <td className="mono s12 anywhere">{what}</td>
          <td className="t2">{shortList([...new Set(needed_by.map(({ runbook }) => runbook))], 3)}</td>
        </tr>
      ))}
    </Table>
  );
}

export function MissingItems({ lacks, number }: { lacks: readonly MissingItem[]; number: number }) {
  if (lacks.length === 0) return <p className="t2">{MISSING.none(number)}</p>;
  const own = lacks.filter(({ other_system }) => other_system !== true);
  const others = lacks.filter(({ other_system }) => other_system === true);
  return (
    <section aria-label={MISSING.label(number)} className="lacks">
      {own.length > 0 && (
        <>
          <h2 className="s13 semi">{MISSING.own(own.length, number)}</h2>
          <Items items={own} />
        </>
      )}
      {others.length > 0 && (
        <details>
          <summary className="s13 t2">{MISSING.others(others.length)}</summary>
          <Items items={others} />
        </details>
      )}
    </section>
  );
}

export function RemovedFiles({ gone }: { gone: readonly KitFile[] }) {
  if (gone.length === 0) return null;
  return (
    <section className="lacks">
      <h2 className="s13 semi">{MISSING.removed(gone.length)}</h2>
      <ul className="s13">
        {gone.map(({ path, kind, size }) => (
          <li key={path}>
            <span className="mono s12 anywhere">{path}</span>{' '}
            <span className="t2">
              {kind}, {formatBytes(size)}
            </span>
          </li>
        ))}
      </ul>
    </section>
  );
}
