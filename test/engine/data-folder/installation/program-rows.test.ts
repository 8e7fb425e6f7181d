import { expect, it } from 'vitest';
import { listProgramRows } from '../../../../electron/engine/data-folder/installation/program-rows.ts';

it('reports a missing window only outside the window', () => {
  const root = '/nonexistent/blackstart';
  const installation = { kind: 'npm', root, runbooks: root, launcher: root, node: root } as const;
  const rows = (isInWindow: boolean) =>
    listProgramRows({ events: () => [].values() }, root, { installation, programsDir: root, env: {} }, isInWindow);
  expect(rows(false)).toMatchObject([{ what: 'Window' }]);
  expect(rows(true)).toEqual([]);
});
