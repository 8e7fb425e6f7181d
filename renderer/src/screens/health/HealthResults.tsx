/** The health checks of one or more runs, with the services that no check covers. */
import type { ReactNode } from 'react';
import { describeHealth } from '../../../../electron/contract/health-results.ts';
import { describeProduction, HEALTH_TEXTS, toHealthList } from '../../../../electron/contract/health-table.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { TextList } from '../../components/TextList.tsx';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import { HealthTable } from './HealthTable.tsx';
import { HEALTH } from './texts.ts';

interface Props {
  runs: readonly RunView[];
  /** Shown between the heading and the table. */
  notice?: ReactNode;
  /** Cards beside the list of uncovered services. */
  children?: ReactNode;
}

export function HealthResults({ runs, notice, children }: Props) {
  const now = useNow();
  const table = toHealthList(runs);
  if (table === null) return null;
  const isFromClient = runs.some(({ health_checks: report }) => report?.uncovered !== undefined);
  const production = describeProduction(table, (at) => HEALTH.at(formatDayTime(at, now)));
  return (
    <div className="health-results">
      <div>
        <h2 className="s16" aria-live="polite">
          {describeHealth(table.summary)}
        </h2>
        {isFromClient && <p className="s13 t2">{`${HEALTH.asClient} ${production}`}</p>}
      </div>
      {notice}
      <section className="card" aria-label={HEALTH.results}>
        <HealthTable table={table} site={HEALTH_TEXTS.site(runs[0]?.mode)} />
      </section>
      <div className="health-lists">
        {children}
        <TextList title={HEALTH_TEXTS.uncovered(table)} items={table.uncovered} />
      </div>
    </div>
  );
}
