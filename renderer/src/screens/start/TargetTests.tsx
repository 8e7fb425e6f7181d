/** Shows the results of the pre-flight checks on the targets. */
import { listFindings } from '../../../../electron/contract/target-tests.ts';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { CommandText } from '../../components/CommandText.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import type { Query } from '../../engine-context.ts';
import { PLACES } from './texts.ts';
import './start.css';

export const OUTCOME_TONES = { pass: 'green', warn: 'amber', fail: 'red', unknown: 'grey' } as const;

interface TargetTestsProps {
  query: Query<MethodResult<'run.test-places'>>;
}

export function TargetTests({ query: { result, error, reload } }: TargetTestsProps) {
  if (error !== null) return <ErrorMessage error={error} />;
  if (result?.tests.length === 0) return null;
  return (
    <div className="row place-tests" role="status">
      <ul className="grow">
        {result === null && <li className="t2">{PLACES.testing}</li>}
        {listFindings(result?.tests ?? [], []).map(({ title, findings }) => (
          <li key={title}>
            <span className="s13 t2">{capitalize(title)}</span>
            <ul className="place-findings">
              {findings.map(({ outcome, words, command }) => (
                <li key={words}>
                  <Flag tone={OUTCOME_TONES[outcome]}>
                    <span className="sr">{PLACES.outcomes[outcome]}</span>
                  </Flag>
                  <div>
                    {words}
                    {command !== undefined && <CommandText commands={[command]} />}
                  </div>
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ul>
      <Button look="quiet" onPress={reload}>
        {PLACES.again}
      </Button>
    </div>
  );
}
