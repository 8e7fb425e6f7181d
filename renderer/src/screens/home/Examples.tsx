/** The built-in examples, each with its demo. */
import { Example } from '../../../../electron/contract/demo.ts';
import type { HomeView } from '../../../../electron/contract/home.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { systemName } from '../../wording.ts';
import { EXAMPLES } from './texts.ts';

function ExampleCard({ example, runbooks }: { example: Example; runbooks: readonly string[] }) {
  const name = systemName(example);
  return (
    <li className="card tile">
      <h3>
        <ScreenLink className="name" to={{ screen: 'demo', example }}>
          {name}
        </ScreenLink>
      </h3>
      <p className="s13 t2">{EXAMPLES.about(example)}</p>
      <span className="s12 t3">{EXAMPLES.runbooks(runbooks.length)}</span>
      <Button label={EXAMPLES.tryNamed(name)} to={{ screen: 'demo', example }}>
        {EXAMPLES.try}
      </Button>
    </li>
  );
}

export function ExampleSection({ all }: Pick<HomeView['examples'], 'all'>) {
  const cards = Example.options.flatMap((example) =>
    all.flatMap(({ system, runbooks }) => (system === example ? [{ example, runbooks }] : [])),
  );
  if (cards.length === 0) return null;
  return (
    <div className="example-section">
      <div className="section-head">
        <h2>{EXAMPLES.title}</h2>
        <p>{EXAMPLES.detail}</p>
      </div>
      <ul className="tiles">
        {cards.map((card) => (
          <ExampleCard key={card.example} {...card} />
        ))}
      </ul>
    </div>
  );
}
