/** Asks the operator to compare the key of a host that this laptop does not know. */
import type { HostKey } from '../../../../../electron/contract/host-key.ts';
import type { Person } from '../../../../../electron/contract/audit-log.ts';
import { bringIntoView } from '../../../components/bring-into-view.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { RadioField } from '../../../components/Fields.tsx';
import { useCall } from '../../../engine-context.ts';
import { HostKeyFacts } from '../../run/questions/HostKeyQuestion.tsx';
import type { OperatorChoice } from '../OperatorFields.tsx';
import { PREFLIGHT } from './texts.ts';

interface AcceptHostKeyProps {
  hostKey: HostKey;
  operator: OperatorChoice;
  people: readonly Person[];
  onAccepted(): void;
}

export function AcceptHostKey({ hostKey: key, operator, people, onAccepted }: AcceptHostKeyProps) {
  const by = people.find(({ id }) => id === operator.person)?.name ?? '';
  const accept = useCall('run.accept-host-key', { key, by }, onAccepted);
  return (
    <div className="host-key stack" ref={bringIntoView}>
      <HostKeyFacts hostKey={key} />
      <div className="row wrap">
        {people.length > 1 && (
          <RadioField
            hideLegend
            legend={PREFLIGHT.comparedBy}
            value={operator.person}
            options={people.map(({ id, name }) => ({ value: id, label: name }))}
            onChange={operator.choose}
          />
        )}
        <Button disabled={by === '' || accept.busy} onPress={accept.run}>
          {PREFLIGHT.acceptKey}
        </Button>
        {by === '' && <span className="s13 t2">{PREFLIGHT.needName(people.length > 0)}</span>}
      </div>
      <ErrorMessage error={accept.error} />
    </div>
  );
}
