/** The first-launch page: the three uses, the ways into a recovery, and the demo. */
import type { ReactNode } from 'react';
import type { HomeView } from '../../../../electron/contract/home.ts';
import { useNavigation } from '../../app/navigation.ts';
import { PageHead } from '../../app/Page.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { RecoverFromKitButton } from '../recover-from-kit/RecoverFromKitButton.tsx';
import { findLeadingUse, startDemo } from './first-steps.ts';
import { DEMO, EXAMPLES, GET_STARTED, HOME } from './texts.ts';
import { UseCards } from './Uses.tsx';

/** @param children What needs attention before anything is started. */
export function GetStarted({ view, children }: { view: HomeView; children: ReactNode }) {
  const navigation = useNavigation();
  const { demo } = view;
  const [openRun] = view.open_runs;
  const leading = findLeadingUse(view);
  const runDemo = (): void => startDemo(navigation, demo);
  return (
    <>
      <PageHead title={GET_STARTED.title} detail={GET_STARTED.detail(leading)}>
        {openRun !== undefined && (
          <PrimaryButton id={`open ${openRun.id}`} label={HOME.backToRun} to={{ screen: 'run', run: openRun.id }} />
        )}
      </PageHead>
      {children}
      <UseCards leading={openRun === undefined ? leading : undefined} />
      <Offer {...GET_STARTED.down}>
        <RecoverFromKitButton />
        <Button to={{ screen: 'add-system', source: 'backup' }}>{GET_STARTED.fromBackup}</Button>
      </Offer>
      <Offer title={DEMO.title(demo.run !== null)} detail={DEMO.detail}>
        <Button look="quiet" to={{ screen: 'home', show: 'examples' }}>
          {EXAMPLES.show}
        </Button>
        <Button look="quiet" to={{ screen: 'prove' }}>
          {HOME.prove}
        </Button>
        {demo.run !== null && <Button to={{ screen: 'report', run: demo.run }}>{DEMO.report}</Button>}
        {openRun === undefined && leading === undefined ? (
          <PrimaryButton id="demo" label={DEMO.run} onPress={runDemo} />
        ) : (
          <Button onPress={runDemo}>{DEMO.run}</Button>
        )}
      </Offer>
    </>
  );
}

function Offer({ title, detail, children }: { title: string; detail: string; children: ReactNode }) {
  return (
    <section className="card row wrap start-offer">
      <div className="grow">
        <h2>{title}</h2>
        <p className="t3">{detail}</p>
      </div>
      {children}
    </section>
  );
}
