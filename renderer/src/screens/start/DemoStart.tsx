/** The demo's opening card. The run is only created, and its clock only starts, when the user presses Enter. */
import { Fragment } from 'react';
import { DEMO_CARD, DEMO_MISTAKE, DEMO_ID } from '../../../../electron/contract/demo.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Page } from '../../app/Page.tsx';
import type { Route } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useDemoStart } from '../demo/use-demo-start.ts';
import { DEMO, START } from './texts.ts';

export function DemoStart({ from }: { from: Route }) {
  const { go } = useNavigation();
  const { isStarting, ...start } = useDemoStart(DEMO_ID, DEMO_MISTAKE);
  useShortcuts(isStarting ? [] : [{ key: 'Escape', label: START.cancel, run: () => go(from) }]);
  return (
    <Page>
      <section className="card demo-opening">
        <h1>{DEMO_CARD.title}</h1>
        <dl className="kv">
          {DEMO_CARD.facts.map(({ label, text }) => (
            <Fragment key={label}>
              <dt>{label}</dt>
              <dd>{text}</dd>
            </Fragment>
          ))}
        </dl>
        <ErrorMessage error={start.error} />
        <div className="row">
          <PrimaryButton id="start demo" label={DEMO.start} busy={isStarting} onPress={start.run} />
          <Button look="quiet" letter="Esc" disabled={isStarting} to={from}>
            {START.cancel}
          </Button>
          <span role="status" className="t2">
            {isStarting && DEMO.preparing}
          </span>
        </div>
      </section>
    </Page>
  );
}
