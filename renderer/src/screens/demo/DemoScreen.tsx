/** The demo of an example, up to the start of its run. The clock does not run yet. */
import { Fragment, useState } from 'react';
import { demoIdOf, type ExampleDemo, BREAKS } from '../../../../electron/contract/demo.ts';
import { Prerequisite, PREREQUISITE_LABELS } from '../../../../electron/contract/prerequisites.ts';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useAction, useEngine, useQuery } from '../../engine-context.ts';
import { systemName } from '../../wording.ts';
import { EXAMPLE_DEMO } from './texts.ts';
import { useDemoStart } from './use-demo-start.ts';
import { UseTemplateButton } from '../add-system/UseTemplateButton.tsx';
import '../system/system.css';
import './demo.css';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { PREREQUISITE_LOOKS } from '../home/texts.ts';

export function DemoScreen({ route: { example }, home }: ScreenProps<'demo'>) {
  const { client } = useEngine();
  const opened = useQuery('demo.open', { example });
  const [changed, setChanged] = useState<ExampleDemo | null>(null);
  const [target, setTarget] = useState<Prerequisite | null>(null);
  const change = useAction(async (prerequisite: Prerequisite, isBroken: boolean) => {
    setTarget(prerequisite);
    setChanged(await client.call('demo.break', { example, prerequisite, is_broken: isBroken }));
  });
  const start = useDemoStart(demoIdOf(example));
  const demo = changed ?? opened.result;
  const name = systemName(example);
  const runbook = home?.examples.all.find(({ system }) => system === example)?.runbooks[0];
  return (
    <Page className="systempage demopage">
      <Breadcrumbs current={EXAMPLE_DEMO.title(name)} />
      <PageHead
        title={demo === null ? EXAMPLE_DEMO.title(name) : `${name}: ${demo.title}`}
        detail={demo?.scenario ?? (opened.error === null ? EXAMPLE_DEMO.preparing : '')}
      >
        {runbook !== undefined && <Button to={{ screen: 'system', runbook }}>{EXAMPLE_DEMO.runbooks}</Button>}
        <UseTemplateButton system={example} />
        {demo !== null && (
          <PrimaryButton
            id={`start ${example}`}
            label={EXAMPLE_DEMO.start}
            busy={start.isStarting || change.busy}
            missing={demo.broken.length === 0 ? undefined : EXAMPLE_DEMO.repairFirst(demo.broken)}
            onPress={start.run}
          />
        )}
      </PageHead>
      <ErrorMessage error={opened.error ?? change.error ?? start.error} />
      {demo !== null && (
        <>
          <section>
            <div className="section-head">
              <h2>{EXAMPLE_DEMO.prerequisites.title}</h2>
              <p>{EXAMPLE_DEMO.prerequisites.detail}</p>
            </div>
            <SamplePrerequisites
              demo={demo}
              checking={change.busy ? target : null}
              onChange={(prerequisite, isBroken) => void change.run(prerequisite, isBroken)}
            />
          </section>
          <dl className="card kv">
            {demo.facts.map(({ label, text }) => (
              <Fragment key={label}>
                <dt>{label}</dt>
                <dd>{text}</dd>
              </Fragment>
            ))}
          </dl>
        </>
      )}
    </Page>
  );
}

interface Props {
  demo: Pick<ExampleDemo, 'prerequisites' | 'broken'>;
  /** The prerequisite whose check is running. */
  checking: Prerequisite | null;
  onChange(prerequisite: Prerequisite, isBroken: boolean): void;
}

/** The prerequisites of a demo's sample data, each of which the user can break and repair. */
export function SamplePrerequisites({ demo: { prerequisites, broken }, checking, onChange }: Props) {
  return (
    <ul className="card prerequisites" aria-label={EXAMPLE_DEMO.prerequisites.title} aria-live="polite">
      {Prerequisite.options.map((prerequisite) => {
        const isBroken = broken.includes(prerequisite);
        const running = { state: 'not-checked', summary: EXAMPLE_DEMO.checking(prerequisite) } as const;
        const result = prerequisite === checking ? running : prerequisites[prerequisite];
        return (
          <li key={prerequisite} className={`is-${result.state}`}>
            <h2>{PREREQUISITE_LABELS[prerequisite]}</h2>
            <StatusWord state={PREREQUISITE_LOOKS[result.state]} />
            <p>{result.summary}</p>
            <Button
              disabled={checking !== null}
              label={isBroken ? EXAMPLE_DEMO.repairNamed(prerequisite) : BREAKS[prerequisite]}
              onPress={() => onChange(prerequisite, !isBroken)}
            >
              {isBroken ? EXAMPLE_DEMO.repair : BREAKS[prerequisite]}
            </Button>
          </li>
        );
      })}
    </ul>
  );
}
