import type { ReactNode } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { Example } from '../../../../electron/contract/demo.ts';
import { forEachPrerequisite, type PrerequisiteResult } from '../../../../electron/contract/prerequisites.ts';
import { SamplePrerequisites } from '../../../../renderer/src/screens/demo/DemoScreen.tsx';
import { ExampleSection } from '../../../../renderer/src/screens/home/Examples.tsx';

const textOf = (node: ReactNode): string =>
  renderToStaticMarkup(node)
    .replace(/<[^>]+>/gu, ' ')
    .replace(/\s+/gu, ' ');

it('the start page offers each example, simplest first', () => {
  const all = Example.options.toSorted().map((system) => ({ system, runbooks: [`${system}-restore`] }));
  const section = <ExampleSection all={all} />;
  expect(
    renderToStaticMarkup(section)
      .match(/(?<=aria-label="Try it: )\w+/gu)
      ?.join(),
  ).toBe('Kravn,AKKO,Kredete,Ampora,Veza');
  expect(textOf(section)).toContain('1 runbook');
});

it('a broken prerequisite shows its cause and offers the repair, and a running check shows no old result', () => {
  const prerequisites = forEachPrerequisite((one): PrerequisiteResult =>
    one === 'keys' ? { state: 'failed', summary: 'Wrong key.' } : { state: 'ok', summary: 'Fine.' },
  );
  const text = textOf(
    <SamplePrerequisites demo={{ prerequisites, broken: ['keys'] }} checking="tls" onChange={() => undefined} />,
  );
  expect(text).toContain(
    'Backups OK Fine. Truncate the backup Keys Failed Wrong key. Repair TLS Not checked Checking TLS…',
  );
});
