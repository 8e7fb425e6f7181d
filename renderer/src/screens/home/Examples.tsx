/** The built-in examples, each with its demo and a link to its runbooks. */
import { ArrowRight } from 'lucide-react';
import { Example } from '../../../../electron/contract/demo.ts';
import type { HomeView } from '../../../../electron/contract/home.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { systemName } from '../../wording.ts';
import { Systems } from './Systems.tsx';
import { EXAMPLES } from './texts.ts';

interface CardProps {
  example: Example;
  runbooks: readonly string[];
  isCompact: boolean;
}

function ExampleCard({ example, runbooks, isCompact }: CardProps) {
  const name = systemName(example);
  return (
    <li className={isCompact ? '' : 'card tile'}>
      <h3>
        <ScreenLink className="name" title={EXAMPLES.open(name)} to={{ screen: 'system', runbook: runbooks[0] ?? '' }}>
          {name}
        </ScreenLink>
      </h3>
      <p className="s13 t2">{isCompact ? EXAMPLES.demos[example] : EXAMPLES.about(example)}</p>
      {!isCompact && <span className="s12 t3">{EXAMPLES.runbooks(runbooks.length)}</span>}
      <Button look={isCompact ? 'quiet' : 'plain'} label={EXAMPLES.tryNamed(name)} to={{ screen: 'demo', example }}>
        {EXAMPLES.try}
        {isCompact && <ArrowRight size={14} aria-hidden="true" />}
      </Button>
    </li>
  );
}

/** @param isCompact Set once the user has a system, which then gets the space. */
export function ExampleSection({
  examples: { all, systems },
  isCompact,
}: Pick<HomeView, 'examples'> & { isCompact: boolean }) {
  const cards = Example.options.flatMap((example) =>
    all.flatMap(({ system, runbooks }) => (system === example ? [{ example, runbooks }] : [])),
  );
  if (cards.length === 0) return null;
  return (
    <div className="example-section">
      <div className="section-head">
        <h2>{isCompact ? EXAMPLES.compactTitle : EXAMPLES.title}</h2>
        <p>{EXAMPLES.detail}</p>
      </div>
      <div className="stack">
        <ul className={isCompact ? 'card example-strip' : 'tiles'}>
          {cards.map((card) => (
            <ExampleCard key={card.example} {...card} isCompact={isCompact} />
          ))}
        </ul>
        {systems.length > 0 && <Systems label={EXAMPLES.systems} systems={systems} />}
      </div>
    </div>
  );
}
