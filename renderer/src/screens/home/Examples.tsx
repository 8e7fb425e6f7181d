/** The built-in example systems, and the setting that includes them on the other screens. */
import type { HomeView } from '../../../../electron/contract/home.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { CheckField } from '../../components/Fields.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { startDemo } from './first-steps.ts';
import { Systems } from './Systems.tsx';
import { DEMO, EXAMPLES } from './texts.ts';
import { Tile } from './Tile.tsx';

type Props = Pick<HomeView, 'examples'>;

export function ExampleSection({ examples: { hidden, all, systems } }: Props) {
  const { client } = useEngine();
  const show = useAction(async (isShown: boolean) => {
    await client.call('examples.set', { hidden: !isShown });
  });
  if (all.length === 0) return null;
  const rank = ({ system }: { system: string }): number => EXAMPLES.order.indexOf(system);
  return (
    <div className="example-section">
      <div className="section-head">
        <h2>{EXAMPLES.title}</h2>
        <p className="grow">{EXAMPLES.detail}</p>
        <CheckField
          label={
            <>
              {EXAMPLES.show} <span className="t3">{EXAMPLES.where}</span>
            </>
          }
          value={!hidden}
          onChange={(isShown) => void show.run(isShown)}
        />
      </div>
      <div className="stack">
        <ErrorMessage error={show.error} />
        <ul className="tiles">
          {all
            .toSorted((a, b) => rank(a) - rank(b))
            .map(({ system, runbooks }) => (
              <Tile
                key={system}
                to={{ screen: 'system', runbook: runbooks[0] ?? '' }}
                title={systemName(system)}
                detail={EXAMPLES.about(system)}
                note={EXAMPLES.runbooks(runbooks.length)}
              />
            ))}
        </ul>
        {systems.length > 0 && <Systems label={EXAMPLES.systems} systems={systems} />}
      </div>
    </div>
  );
}

/** Once the user has a system, the examples are collapsed below it. */
export function FoldedExamples({ examples }: Props) {
  const navigation = useNavigation();
  if (examples.all.length === 0) return null;
  return (
    <details className="folded home-examples">
      <summary>{EXAMPLES.summary(examples.all.length, examples.hidden)}</summary>
      <div className="stack">
        <ExampleSection examples={examples} />
        <div className="row">
          <Button onPress={() => startDemo(navigation)}>{DEMO.run}</Button>
        </div>
      </div>
    </details>
  );
}
