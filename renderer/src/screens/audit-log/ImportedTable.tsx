/**
 * Lists runs imported from other laptops' evidence bundles. They are read-only and are verified each time they are
 * shown.
 */
import { useState } from 'react';
import type { ImportedRun } from '../../../../electron/contract/audit-log.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { Button } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { runLabel } from '../reports/texts.ts';
import { MODE_LABELS, formatAgainstTarget, formatDayTime } from '../../wording.ts';
import { useNow } from '../../use-now.ts';
import { TakeOverDialog } from './TakeOverDialog.tsx';
import { BROKEN, IMPORTED, UNKNOWN_LAPTOP, VERIFIED } from './texts.ts';

/** @param own Local runs, one of which may have taken over an imported run. */
export function ImportedTable({ runs, own }: { runs: readonly ImportedRun[]; own: readonly RunSummary[] }) {
  const [taking, setTaking] = useState<ImportedRun | null>(null);
  return (
    <section className="card scroll-x">
      <Table className="runs" caption={IMPORTED.title} columns={IMPORTED.columns}>
        {runs.map((run) => (
          <ImportedRow
            key={run.sha256}
            imported={run}
            here={
              own.find(({ taken_over }) => taken_over?.run === run.run && taken_over.device === run.device)?.id ?? null
            }
            onTake={() => setTaking(run)}
          />
        ))}
      </Table>
      {taking !== null && <TakeOverDialog imported={taking} onClose={() => setTaking(null)} />}
    </section>
  );
}

function ImportedRow({ imported, here, onTake }: { imported: ImportedRun; here: string | null; onTake(): void }) {
  const now = useNow();
  const { summary, run, device, ok, known, problems, imported_at } = imported;
  return (
    <tr>
      <td>
        <span className="semi">{summary === null ? run : summary.title}</span>
        <div className="t3 s12">
          {summary === null ? '' : `${MODE_LABELS[summary.mode]}, `}
          <span className="mono">{run.slice(0, 13)}</span>
        </div>
      </td>
      <td>
        <span className="mono s12">{device}</span>
        <div className="t3 s12">{IMPORTED.importedAt(formatDayTime(imported_at, now))}</div>
      </td>
      <td>
        <StatusWord state={!ok ? BROKEN : known ? VERIFIED : UNKNOWN_LAPTOP} />
        {problems[0] !== undefined && <div className="s12 t2">{problems[0]}</div>}
      </td>
      <td>{summary === null ? '–' : <StatusWord state={runLabel(summary)} />}</td>
      <td>
        {summary === null || summary.mode === 'tabletop'
          ? '–'
          : formatAgainstTarget(summary.rto.achieved_s, summary.rto.target_s)}
      </td>
      <td className="num nw">
        {ok && here === null && summary !== null && summary.mode !== 'tabletop' && summary.finished_at === null && (
          <Button label={IMPORTED.takeOverNamed(summary.title, run, device)} onPress={onTake}>
            {IMPORTED.takeOver}
          </Button>
        )}
        {here !== null && (
          <Button label={IMPORTED.openTakeoverOf(run)} to={{ screen: 'run', run: here }}>
            {IMPORTED.openTakeover}
          </Button>
        )}{' '}
        {ok && (
          <Button label={IMPORTED.reportOf(summary?.title ?? run, run, device)} to={{ screen: 'report', run }}>
            {IMPORTED.report}
          </Button>
        )}
      </td>
    </tr>
  );
}
