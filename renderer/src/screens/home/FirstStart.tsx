import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { DropZone } from '../prove/DropZone.tsx';
import type { FirstStep } from './first-steps.ts';
import { FIRST_STEPS } from './texts.ts';

/** Home of a new laptop: a place for a backup, and the two other ways to begin. */
export function FirstStart({ steps }: { steps: readonly FirstStep[] }) {
  const navigation = useNavigation();
  return (
    <div className="first-start">
      <DropZone />
      {steps
        .filter(({ id }) => id === 'drill' || id === 'runbook')
        .map(({ id, detail, action }) => (
          <section key={id} className="card">
            <h2 className="s16">{FIRST_STEPS[id].title}</h2>
            <p className="t2">{detail}</p>
            {action !== null && <Button onPress={() => action.run(navigation)}>{action.label}</Button>}
          </section>
        ))}
    </div>
  );
}
