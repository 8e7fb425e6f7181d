/** The demo: the sample shop's page, beside what Blackstart knows about it at each stage. */
import { useState } from 'react';
import { SHOP_STORY, type ShopDemo, type ShopStage } from '../../../../electron/contract/shop-demo.ts';
import { useNavigation } from '../../app/navigation.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Flag } from '../../components/StatusLabels.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { Differences, EverythingElse } from '../comparison/ComparisonTables.tsx';
import { RecoveryMapCard } from '../home/RecoveryMapCard.tsx';
import { DemoSteps } from './DemoSteps.tsx';
import { SHOP } from './texts.ts';
import { UseButton } from '../home/Uses.tsx';
import './demo.css';

export function ShopDemoScreen({ route, home }: ScreenProps<'shop-demo'>) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const opened = useQuery('shop.open', { again: route.again === true });
  const [latest, setLatest] = useState<ShopDemo | null>(null);
  const next = useAction(async (stage: ShopStage, sheet?: number) => {
    const result = await client.call('shop.continue', { stage, sheet });
    if (result.run === null) setLatest(result);
    else go({ screen: 'run', run: result.run });
  });
  const demo = latest ?? opened.result;
  if (demo === null) return <LoadingPage texts={SHOP} error={opened.error} />;
  const { stage, run } = demo;
  const { title, text, action } = SHOP_STORY[stage];
  const nextUse = home?.unstarted_uses[0];
  return (
    <Page className="shop-demo">
      <PageHead title={title} detail={text}>
        {run !== null && stage === 'rebuilt' && <Button to={{ screen: 'report', run }}>{SHOP.openReport}</Button>}
        {stage === 'rebuilt' && <Button to={{ screen: 'home' }}>{action}</Button>}
        {stage === 'rebuilt' && nextUse !== undefined && <UseButton use={nextUse} isPrimary />}
        {run !== null && stage === 'rebuilding' && (
          <PrimaryButton id="show run" label={action} to={{ screen: 'run', run }} />
        )}
        {run === null && stage !== 'destroyed' && (
          <PrimaryButton
            id={stage}
            label={next.busy ? SHOP.busy : action}
            busy={next.busy}
            onPress={() => next.run(stage)}
          />
        )}
      </PageHead>
      <p className="sr" role="status">
        {title}
      </p>
      <ErrorMessage error={next.error} />
      <div className="shop-panes">
        <ShopPage demo={demo} />
        <div className="shop-facts">
          {stage === 'destroyed' && <Sheets demo={demo} isBusy={next.busy} onUse={(sheet) => next.run(stage, sheet)} />}
          {(stage === 'gap-found' || stage === 'fixed') && <BackupTest demo={demo} />}
          {demo.map !== null && <RecoveryMapCard map={demo.map} />}
          {run !== null && stage === 'rebuilt' ? (
            <Report run={run} />
          ) : (
            <div className="card">
              <DemoSteps stage={stage} />
            </div>
          )}
        </div>
      </div>
    </Page>
  );
}

function ShopPage({ demo: { address, page } }: { demo: ShopDemo }) {
  return (
    <section className="card shop-page" aria-label={SHOP.page}>
      <header className="mono s12 t2">{address}</header>
      {page === null ? (
        <div className="body">
          <Flag tone="red">{SHOP.down}</Flag>
        </div>
      ) : (
        <iframe title={SHOP.page} sandbox="" srcDoc={page.html} />
      )}
    </section>
  );
}

function BackupTest({ demo: { backed_up: paths, test } }: { demo: ShopDemo }) {
  if (test === null) return null;
  return (
    <>
      <Card title={SHOP.job}>
        <div className="body stack tight">
          <p>{SHOP.saves(paths)}</p>
          <p className="t2">{test.summary}</p>
        </div>
      </Card>
      <Differences comparisons={[test.comparison]} />
      <EverythingElse comparisons={[test.comparison]} />
    </>
  );
}

function Sheets({
  demo: { sheets },
  isBusy,
  onUse,
}: {
  demo: ShopDemo;
  isBusy: boolean;
  onUse(sheet: number): unknown;
}) {
  const first = sheets.find(({ is_used }) => !is_used);
  return (
    <ul className="shop-sheets" aria-label={SHOP.sheets}>
      {sheets.map(({ number, custodian, share, is_used: isUsed }) => (
        <li key={number} className="card">
          <h2>{SHOP.sheet(number, sheets.length)}</h2>
          <p className="t2">{custodian}</p>
          <p className="mono s12 t2">{share.toUpperCase().replace(/.{4}(?=.)/gu, '$& ')}</p>
          {isUsed && <Flag tone="green">{SHOP.brought}</Flag>}
          {number === first?.number && (
            <PrimaryButton
              id={`sheet ${number}`}
              label={SHOP.bring(number)}
              busy={isBusy}
              onPress={() => onUse(number)}
            />
          )}
          {!isUsed && number !== first?.number && (
            <Button disabled={isBusy} onPress={() => onUse(number)}>
              {SHOP.bring(number)}
            </Button>
          )}
        </li>
      ))}
    </ul>
  );
}

function Report({ run }: { run: string }) {
  const { result, error } = useQuery('report.html', { run });
  return (
    <section className="card shop-report">
      <ErrorMessage error={error} />
      {result !== null && <iframe title={SHOP.report} sandbox="" srcDoc={result.html} />}
    </section>
  );
}
