import type { KeptRunbook } from '../../../../electron/contract/proposed-check.ts';
import { Button } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { escapeInvisible } from '../../escape-invisible.ts';
import { KEPT } from './texts.ts';

export function KeptCard({ kept: { id, title, path, steps, untried } }: { kept: KeptRunbook }) {
  return (
    <section className="card" aria-label={KEPT.title(title)}>
      <header>
        <h2 className="cut nw">{KEPT.title(title)}</h2>
        <StatusWord badge state={KEPT.draft} />
        <span className="grow" />
        <Button look="quiet" to={{ screen: 'runbook', id }}>
          {KEPT.open}
        </Button>
      </header>
      <ol className="prove-list">
        {steps.map((step, index) => (
          <li key={step.id}>
            <span className="t3 num">{index + 1}</span>
            <b className="med">{escapeInvisible(step.title)}</b>
            <span className={step.tried ? 't2' : 'tx c-amber'}>{KEPT.took(step)}</span>
            {step.command !== '' && (
              <div className="cmd" translate="no">
                {escapeInvisible(step.command)
                  .split(/\{\{(.+?)\}\}/u)
                  .map((piece, at) => (
                    <span key={at} className={at % 2 === 1 ? 'param' : undefined}>
                      {piece}
                    </span>
                  ))}
              </div>
            )}
          </li>
        ))}
      </ol>
      <p className="card-foot">
        {untried === null && KEPT.worked} {KEPT.saved} <span className="mono s12">{escapeInvisible(path)}</span>
      </p>
    </section>
  );
}
