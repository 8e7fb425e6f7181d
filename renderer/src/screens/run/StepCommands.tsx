import type { StepView } from '../../../../electron/contract/run.ts';
import { CommandText } from '../../components/CommandText.tsx';
import { ROWS } from './texts.ts';
import { actionsShown } from '../../../../electron/contract/run/step-commands.ts';

/** Shows a step's commands and the target that they run on. */
export function StepCommands({ step, ...named }: { step: StepView; label?: string }) {
  const actions = actionsShown(step);
  return (
    <>
      {step.place !== undefined && <p className="step-place s13 t2">{ROWS.place(step.place)}</p>}
      {step.entered?.map(({ label, value }, index) => (
        <p key={index} className="step-place s13 t2">
          {label}: <code className="anywhere">{value}</code>
        </p>
      ))}
      {actions.length === 0 ? (
        <OneCommand step={step} {...named} />
      ) : (
        <Actions actions={actions} isRunning={step.state === 'running'} />
      )}
    </>
  );
}

/** Longer commands are usually scripts, which few operators read during an incident, so they are collapsed. */
const MAX_EXPANDED_COMMAND_LENGTH = 240;

/** A command is only expanded while the operator can still decide whether to run it. */
function Actions({ actions, isRunning }: { actions: NonNullable<StepView['rows']>; isRunning: boolean }) {
  return (
    <ol className="step-actions">
      {actions.map(({ name, done, commands }, index) => {
        const title = (
          <>
            {name} {done && <span className="tx c-green">{ROWS.state(done)}</span>}
          </>
        );
        return (
          <li key={index}>
            {commands.length === 0 ? (
              <p className="s13 no-command">{title}</p>
            ) : (
              <details open={!isRunning && !done && commands.flat().join(' ').length <= MAX_EXPANDED_COMMAND_LENGTH}>
                <summary className="s13">{title}</summary>
                <CommandText commands={commands} label={name} />
              </details>
            )}
          </li>
        );
      })}
    </ol>
  );
}

/** Shows the table of values first, because a long command would push it out of view. */
function OneCommand({ step: { commands, rows = [] }, ...named }: { step: StepView; label?: string }) {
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
                    {values[column] ?? ''}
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
