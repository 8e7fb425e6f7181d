import type { RestoreTestView } from '../../../../electron/contract/restore-test-methods.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button, ScreenLink } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { SelectField } from '../../components/Fields.tsx';
import { useState } from 'react';
import { OLDER, restoreTestStatus } from './texts.ts';
import { useReopening } from './use-reopening.tsx';
import { ownTables } from '../../../../electron/contract/restore-test.ts';

/** Offers a search of older backups if the test failed or a table is empty. */
export function OlderRestorePoints({ view }: { view: RestoreTestView }) {
  const { proof, search } = view;
  const { client } = useEngine();
  const { go } = useNavigation();
  const reopening = useReopening(view);
  const questions = [
    ...(proof.outcome === 'fail' ? [{ value: '', label: OLDER.fails }] : []),
    ...ownTables(proof)
      .filter(({ rows }) => rows === 0)
      .map(({ name }) => ({ value: name, label: OLDER.isEmpty(name) })),
  ];
  const [table, setTable] = useState(search?.table ?? questions[0]?.value ?? '');
  const start = useAction(async () => {
    await reopening.open();
    await client.call('prove.search', { id: proof.id, table: table === '' ? null : table });
    go({ screen: 'prove', progress: true });
  });
  if (questions.length === 0 || proof.choice.among < 2) return null;
  return (
    <Card title={OLDER.title}>
      {search !== null && (search.table ?? '') === table && (
        <div className="body stack s13 anywhere">
          {table !== '' && <p>{OLDER.goodMeans(table)}</p>}
          <p className="med">{search.summary}</p>
          {search.checked
            .toSorted((a, b) => Date.parse(b.copy.made_at) - Date.parse(a.copy.made_at))
            .map(({ copy, outcome, proof: id }) => (
              <p key={id} className="row">
                <ScreenLink className="link grow" to={{ screen: 'proof', id }}>
                  {copy.name}
                </ScreenLink>
                <StatusWord state={restoreTestStatus({ outcome, level: 'restored' })} />
              </p>
            ))}
        </div>
      )}
      <div className="body stack">
        <SelectField
          label={OLDER.question}
          hint={OLDER.cost(proof.choice.among)}
          options={questions}
          value={table}
          onChange={setTable}
        />
        {reopening.field}
        <ErrorMessage error={start.error} />
        <div>
          <Button disabled={start.busy} onPress={start.run}>
            {OLDER.search}
          </Button>
        </div>
      </div>
    </Card>
  );
}
