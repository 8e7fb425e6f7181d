import type { StepView } from '../../../../electron/contract/run.ts';
import { CommandText } from '../../components/CommandText.tsx';
import { escapeInvisible } from '../../escape-invisible.ts';
import { ROWS } from './texts.ts';

/** What a step runs. Its table of values comes first: a long command would push what it acts on out of sight. */
export function StepCommands({ step: { commands, rows = [] }, ...named }: { step: StepView; label?: string }) {
  const columns = Object.keys(rows[0]?.values ?? {});
  return (
    <>
      {rows.length > 0 && (
        <table className="step-rows">
          <thead>
            <tr>
              {columns.map((column) => (
                <th key={column}>‹{column}›</th>
              ))}
              <th>{ROWS.eachRow}</th>
            </tr>
          </thead>
          <tbody>
            {rows.map(({ values, done }, index) => (
              <tr key={index}>
                {columns.map((column) => (
                  <td key={column} className="mono">
                    {escapeInvisible(values[column] ?? '')}
                  </td>
                ))}
                <td className={done ? 'tx c-green' : 't3'}>{ROWS.state(done)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <CommandText commands={commands} {...named} />
    </>
  );
}
