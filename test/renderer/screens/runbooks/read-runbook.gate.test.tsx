import { join } from 'node:path';
import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { loadRunbook } from '../../../support/load-runbook.ts';
import { RunbookFacts } from '../../../../renderer/src/screens/runbooks/RunbookFacts.tsx';
import { RunbookDocument } from '../../../../renderer/src/screens/runbooks/RunbookReader.tsx';

const ROOT = join(import.meta.dirname, '..', '..', '..', '..');

/** Returns the visible text of a runbook as a single line. */
function readAloud(file: string, folder = join(ROOT, 'runbooks', 'ampora')): string {
  const runbook = loadRunbook(join(folder, file));
  const numbers = new Map(runbook.steps.map((step, index) => [step.id, index + 1]));
  const facts = <RunbookFacts read={{ runbook }} numbers={numbers} />;
  const markup = renderToStaticMarkup(
    <>
      {runbook.front.scenario}
      <RunbookDocument runbook={runbook} numbers={numbers} />
      {facts}
    </>,
  );
  const text = markup
    .replace(/<[^>]+>/gu, ' ')
    .replace(/&#x27;/gu, "'")
    .replace(/&quot;/gu, '"')
    .replace(/&gt;/gu, '>')
    .replace(/&lt;/gu, '<')
    .replace(/&amp;/gu, '&');
  return text.replace(/\s+/gu, ' ');
}

/** One sample fact for each kind of runbook content. `test/runbooks/facts.gate.test.ts` checks all facts. */
const SHOWN: readonly (readonly [string, RegExp])[] = [
  ['the scenario', /The data centre and the cluster are gone.*backups, your secret manager/su],
  ['the introduction', /Read once before you ever need it/su],
  ['the targets', /RTO 4 h.*RPO 15 min.*\(recommended\)/su],
  ['a list in prose', /Most recent Postgres backup in off-cluster object storage/su],
  ['the options of a decision', /pgBackRest to the approved time[^/]*\/ Managed service point-in-time recovery/su],
  ['a command', /--type=time.*--target-action=promote/su],
  ['a query with its place, and the values', /username=ampora.*count\(\*\) FROM.*newdb.acme.io/su],
  ['the command of a secret', /get-secret-value --secret-id.*--query SecretString --output text/su],
  ['a check in a step', /Check 1: \/health\/live returns 200.*\}\/health\/live'.*HTTP 200/su],
  ['what a person confirms', /An agent has reconnected/su],
  ['a symptom', /reads as gibberish.*Wrong master key.*KeyProtection.MasterKey rotation/su],
  ['an inject', /valid but corrupt at the application layer.*disk filled up during archiving/su],
  ['a known gap', /this is the first thing to repair after a drill/su],
  ['the source', /Sources.*Certificate rotation.*ADR-051/su],
];

describe('the Ampora runbook on screen and in print', () => {
  // Long commands are wrapped with backslashes.
  const text = readAloud('ampora-total-loss.runbook.md').replaceAll(' \\ ', ' ');

  it.each(SHOWN)('shows %s', (_what, fact) => {
    expect(text).toMatch(fact);
  });
});

it('shows what to do while something is down, and when a check fails', () => {
  const text = readAloud('every-block.runbook.md', join(ROOT, 'test', 'fixtures', 'runbooks'));
  expect(text).toContain('repository: Take the copy from the vault.');
  expect(text).toContain('Take an older dump from the vault and check that one.');
});

it('the federated runbook shows the certificate that peers require, and what the handover keeps', () => {
  const text = readAloud('ampora-federated.runbook.md');
  for (const fact of [
    /shows as Unreachable/u,
    /Identity is preserved and configurations follow/u,
    /update the pinned thumbprint/u,
    /ADR-051/u,
  ])
    expect(text).toMatch(fact);
});
