import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { RunbookDocument } from '../../../../renderer/src/screens/runbooks/RunbookReader.tsx';
import { summariseRunbook } from '../../../../renderer/src/screens/runbooks/summarise-runbook.ts';
import { wikiRunbook, wikiStep } from '../../../support/command-folder.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

function runbookOf(id: string, step: string): Runbook {
  const text = wikiRunbook(`## Work\n${wikiStep('work', step)}`, 'roles: { dba: { approves: true } }\n');
  const { runbook, findings } = parseRunbook(Buffer.from(text.replace('wiki-restore', id)), `${id}.runbook.md`);
  if (runbook === null) throw new Error(JSON.stringify(findings));
  return runbook;
}

it('the half page counts the approvals and points of no return of a called runbook, or says that it is missing', () => {
  const outer = runbookOf('outer', 'kind: call\nrunbook: inner');
  const inner = runbookOf(
    'inner',
    'kind: manual\nconfirm: Done.\npoint_of_no_return: true\nmodes: { rehearsal: skip }\napprove: { by: [dba] }',
  );
  expect(summariseRunbook(outer, [inner])).toMatchObject({
    people: ['dba'],
    approvals: [['dba, excluding the operator', [1]]],
    lines: [{ noReturn: true }],
    missingCalls: [],
  });
  expect(summariseRunbook(outer, []).missingCalls).toEqual(['inner']);
});

it('a step with a table shows every row', () => {
  const runbook = runbookOf(
    'rows',
    "kind: run\nrun: [echo, '{{row.name}}']\nfor_each: [{ name: pages }, { name: users }]",
  );
  expect(renderToStaticMarkup(<RunbookDocument runbook={runbook} numbers={new Map()} />)).toMatch(
    /<th>\{\{row\.name\}\}<\/th>.*>pages<\/td>.*>users<\/td>/u,
  );
});
