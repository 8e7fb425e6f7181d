/** Lists all runs of an incident, oldest first, including aborted ones. */
import { compareCodeUnits } from '../../../../electron/contract/compare-code-units.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { RUN_LABELS } from '../../components/texts.ts';
import { useQuery, useReloadOnHomeChange } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import { ATTEMPTS } from './texts.ts';

export function Attempts({ outage }: { outage: string }) {
  const now = useNow();
  const list = useQuery('run.list', {});
  useReloadOnHomeChange(list);
  const runs = (list.result?.runs ?? [])
    .filter(({ incident }) => incident?.id === outage)
    .toSorted((a, b) => compareCodeUnits(a.id, b.id));
  if (runs.length === 0) return null;
  return (
    <section className="card scroll-x" aria-label={ATTEMPTS.label}>
      <Table columns={ATTEMPTS.columns}>
        {runs.map(({ id, title, state, finished_at }, index) => (
          <tr key={id}>
            <td>
              <ScreenLink className="med" to={{ screen: 'run', run: id }}>
                {ATTEMPTS.attempt(index + 1, title)}
              </ScreenLink>
            </td>
            <td>
              <StatusWord state={RUN_LABELS[state]} />
            </td>
            <td className="nw tn">{finished_at === null ? '–' : formatDayTime(finished_at, now)}</td>
          </tr>
        ))}
      </Table>
    </section>
  );
}
