import type { RunView } from '../../../../electron/contract/run.ts';
import { CommandText } from '../../components/CommandText.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { LEFT_RUNNING } from './texts.ts';

/**
 * Lists the services that a live recovery started. They outlive the run, so the final screen shows how to stop each
 * one.
 */
export function ServicesLeftRunning({ view }: { view: RunView }) {
  const services = view.left_running ?? [];
  if (view.finished_at === null || services.length === 0) return null;
  return (
    <Notice tone="blue">
      <b className="med">{LEFT_RUNNING.title(services.length)}</b>
      <ul className="left-running">
        {services.map(({ step, pids, command, stop }) => {
          const from = view.steps.find(({ id }) => id === step);
          return (
            <li key={step}>
              <div>
                {LEFT_RUNNING.startedBy(from, step)} <span className="mono s12">{command}</span>
                {pids.length > 0 && <span className="t2"> {LEFT_RUNNING.process(pids.join(', '))}</span>}
              </div>
              {stop.length > 0 && (
                <>
                  <div className="label">{LEFT_RUNNING.howToStop}</div>
                  <CommandText commands={[stop]} label={LEFT_RUNNING.stopCommand(step)} />
                </>
              )}
            </li>
          );
        })}
      </ul>
    </Notice>
  );
}
