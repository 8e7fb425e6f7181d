/** Whether the places answer at which a run acts. */
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { capitalize } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import type { Query } from '../../engine-context.ts';
import { escapeInvisible } from '../../escape-invisible.ts';
import { PLACES } from './texts.ts';
import './start.css';

export function PlaceTests({ query: { result, error, reload } }: { query: Query<MethodResult<'run.test-places'>> }) {
  if (error !== null) return <ErrorMessage error={error} />;
  if (result?.tests.length === 0) return null;
  return (
    <div className="row place-tests" role="status">
      <ul className="grow">
        {result === null && <li className="t2">{PLACES.testing}</li>}
        {result?.tests.map(({ title, ok, words }) => (
          <li key={title}>
            <Flag tone={ok === null ? 'grey' : ok ? 'green' : 'red'}>{escapeInvisible(capitalize(title))}:</Flag>{' '}
            {escapeInvisible(words)}
          </li>
        ))}
      </ul>
      <Button look="quiet" onPress={reload}>
        {PLACES.again}
      </Button>
    </div>
  );
}
