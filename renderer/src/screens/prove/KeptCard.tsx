/** Shows a saved system: which steps passed the rehearsal, and both generated files for review and signing. */
import { describeTried, type KeptRunbook } from '../../../../electron/contract/proposed-check.ts';
import { NOT_ISOLATED } from '../../../../electron/contract/isolation.ts';
import { Button } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { KEPT } from './texts.ts';

export function KeptCard({ kept, isSigned }: { kept: KeptRunbook; isSigned: boolean }) {
  const { id, title, steps, untried, files } = kept;
  return (
    <section className="card" aria-label={KEPT.title(title)}>
      <header>
        <h2 className="cut nw">{KEPT.title(title)}</h2>
        <StatusWord badge state={isSigned ? KEPT.signed : KEPT.unsigned} />
        <span className="grow" />
        <Button look="quiet" to={{ screen: 'runbook', id }}>
          {KEPT.open}
        </Button>
      </header>
      <ol className="prove-list">
        {steps.map((step, index) => (
          <li key={step.id}>
            <span className="t3 num">{index + 1}</span>
            <b className="med">{step.title}</b>
            <span className={step.tried ? 't2' : 'tx c-amber'}>{KEPT.took(step)}</span>
          </li>
        ))}
      </ol>
      <div className="body stack s13">
        {!isSigned && <p>{KEPT.whySign}</p>}
        {untried === null && <p className="t2">{describeTried(kept)}</p>}
        {kept.rehearsal?.server_isolated === false && <p className="tx c-amber">{NOT_ISOLATED.rehearsal}</p>}
        {files.map(({ path, text }) => (
          <details key={path} className="folded" open>
            <summary className="mono anywhere">{path}</summary>
            <div className="cmd" translate="no">
              {text}
            </div>
          </details>
        ))}
      </div>
    </section>
  );
}
