/** Lists what can be practised outside the schedule: the user's runbooks and the demo. */
import { DEMO_ID } from '../../../../electron/contract/demo.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { useQuery } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { startDemo } from '../home/first-steps.ts';
import { PRACTISE } from './texts.ts';

export function Practise() {
  const navigation = useNavigation();
  const own = (useQuery('runbook.list', {}).result?.runbooks ?? []).filter(
    ({ id, error, example }) => error === null && example !== true && id !== DEMO_ID,
  );
  return (
    <Card title={PRACTISE.title}>
      <ul className="body practise">
        {own.map(({ id, title, system }) => (
          <li key={id}>
            <span className="grow">
              <b className="med">{systemName(system)}</b> <span className="t2">{title}</span>
            </span>
            <Button
              label={PRACTISE.rehearseNamed(title)}
              onPress={() => navigation.start({ runbook: id, mode: 'rehearsal' })}
            >
              {PRACTISE.rehearse}
            </Button>
            <Button
              label={PRACTISE.talkNamed(title)}
              onPress={() => navigation.start({ runbook: id, mode: 'tabletop' })}
            >
              {PRACTISE.talk}
            </Button>
          </li>
        ))}
        <li>
          <span className="grow">
            <b className="med">{PRACTISE.demo}</b> <span className="t2">{PRACTISE.aboutDemo}</span>
          </span>
          <Button onPress={() => startDemo(navigation)}>{PRACTISE.startDemo}</Button>
        </li>
        <li>
          <span className="grow">
            <b className="med">{PRACTISE.examples}</b> <span className="t2">{PRACTISE.aboutExamples}</span>
          </span>
          <Button onPress={() => navigation.start({ runbook: null, mode: 'tabletop' })}>
            {PRACTISE.chooseExample}
          </Button>
        </li>
      </ul>
    </Card>
  );
}
