import { expect, it } from 'vitest';
import { proposeStoredData } from '../../../../electron/engine/features/add-system/application-rules.ts';
import { readExample } from '../../../../electron/engine/features/system-plan/adopt/read-example.ts';
import { proposeMasterKey } from '../../../../electron/engine/snapshots/checks/master-key/propose-master-key.ts';
import { sampleReading } from '../../../support/snapshots.ts';

const TABLES = ['users', 'audit_log', 'plugins', 'servers'];
const reading = await sampleReading({ secrets: { KRAVN_SECRET: 'made-up-secret-of-kravn-7c1f' } });

function coverWith(tables: string[]) {
  const database = { part: '', kind: null, name: null, isOneOfSeveral: false, matches: [], texts: [], pages: [] };
  return { offer: { database: undefined, tested: { databases: [{ ...database, tables }] } } };
}

it("gives Kravn the example's cipher, administrator check and hash chain", () => {
  const { encrypted, minimums = [], hash_chain } = readExample('kravn').system.definition.stored_data ?? {};
  expect(proposeMasterKey(reading)).toEqual({ secret: 'KRAVN_SECRET', answer: encrypted?.answer });
  expect(proposeStoredData(reading, [coverWith(TABLES)])).toEqual({ minimums: minimums.slice(0, 1), hash_chain });
});

it('proposes no rules that a sound backup would fail', async () => {
  const inSchema = coverWith(TABLES.map((name) => `kravn.${name}`));
  for (const covers of [[], [inSchema], [coverWith(TABLES), coverWith(['invoices'])]])
    expect(proposeStoredData(reading, covers)).toBeUndefined();
  expect(proposeStoredData(await sampleReading(), [coverWith(TABLES)])).toBeUndefined();
});
