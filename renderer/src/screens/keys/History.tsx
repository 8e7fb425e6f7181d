/** Lists upcoming and past verifications. */
import { describeVerification, judgeVerification } from '../../../../electron/contract/judge-verification.ts';
import type { DueVerification, RecoveryKeyView, VerificationRow } from '../../../../electron/contract/key-register.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import { HISTORY, formatCeremonyDueDate } from './texts.ts';

const SHOWN = 8;

export function DueList({ due }: { due: readonly DueVerification[] }) {
  const now = useNow();
  const late = due.filter(({ overdue }) => overdue).length;
  return (
    <section className="card" aria-label={HISTORY.whatIsDue}>
      <header>
        <h2>{HISTORY.whatIsDue}</h2>
        <span className="end">
          {late > 0 && (
            <span className="st s12 c-amber">
              <Glyph tone="amber" />
              {HISTORY.overdue(late)}
            </span>
          )}
        </span>
      </header>
      <ul className="body due">
        {due.length === 0 && <li className="t3">{HISTORY.nothingIsDue}</li>}
        {due.slice(0, SHOWN).map((item) => (
          <li key={`${item.version} ${item.level} ${item.x ?? ''} ${item.what}`}>
            <Glyph tone={item.overdue ? 'amber' : 'grey'} />
            <span className="grow">{item.what}</span>
            <span className={`end tn nw${item.overdue ? ' tx c-amber' : ''}`}>
              {formatCeremonyDueDate(item.at, now)}
            </span>
          </li>
        ))}
        {due.length > SHOWN && <li className="t3">{HISTORY.moreLater(due.length - SHOWN)}</li>}
      </ul>
    </section>
  );
}

/** Lists only the people who actually signed. */
function Signed({ row }: { row: VerificationRow }) {
  if (row.signatures.length === 0) return <span className="t3">{HISTORY.notSigned}</span>;
  return row.signatures.map(({ person, name, role, holds }) => (
    <span key={`${person} ${role}`} className={holds ? undefined : 'tx c-red'}>
      {HISTORY.signer(name, holds)}{' '}
    </span>
  ));
}

export function History({
  rows,
  view,
  onOpen,
}: {
  rows: readonly VerificationRow[];
  view: RecoveryKeyView;
  onOpen(id: string): void;
}) {
  const now = useNow();
  const own = rows.filter(({ key }) => key === view.key);
  return (
    <section className="card scroll-x" aria-label={HISTORY.verifications}>
      <header>
        <h2>{HISTORY.verifications}</h2>
        <span className="t3 s12">{HISTORY.count(own.length)}</span>
      </header>
      {own.length > 0 && (
        <Table className="history" columns={HISTORY.columns}>
          {own.slice(0, SHOWN).map((row) => (
            <tr key={row.id}>
              <td className="nw tn">
                {formatDayTime(row.at, now)}
                <div className="sub">v{row.version}</div>
              </td>
              <td>
                <StatusWord state={HISTORY[judgeVerification(row)]} />
                <div>{describeVerification(row)}</div>
              </td>
              <td className="t2">
                <Signed row={row} />
              </td>
              <td className="num">
                <Button look="quiet" label={HISTORY.openRecord(row.at)} onPress={() => onOpen(row.id)}>
                  {HISTORY.open}
                </Button>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </section>
  );
}
