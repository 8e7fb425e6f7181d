/** The steps of the demo, with the current one marked. */
import type { ShopStage } from '../../../../electron/contract/shop-demo.ts';
import { DEMO } from '../home/texts.ts';

export function DemoSteps({ stage }: { stage: ShopStage }) {
  return (
    <ol className="demo-stages" aria-label={DEMO.stages}>
      {Object.entries(DEMO.steps).map(([from, title], index) => (
        <li key={from} aria-current={from === stage ? 'step' : undefined}>
          <span className="t3 tn">{index + 1}</span>
          <span>{title}</span>
        </li>
      ))}
    </ol>
  );
}
