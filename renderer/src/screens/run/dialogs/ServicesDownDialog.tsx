/** Marks services as down for this run, and shows the steps that depend on them. */
import { useState } from 'react';
import type { RunView } from '../../../../../electron/contract/run.ts';
import { CheckField, memberOf } from '../../../components/Fields.tsx';
import { FormDialog } from '../../../components/FormDialog.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { useQuery } from '../../../engine-context.ts';
import { submission, type RunSession } from '../use-run.ts';
import { servicesOfRunbook } from './runbook-services.ts';
import { SERVICES_DOWN, describeService } from './texts.ts';

export function ServicesDownDialog({ run, view, onClose }: { run: RunSession; view: RunView; onClose(): void }) {
  const book = useQuery('runbook.get', { id: view.runbook.id });
  const [down, setDown] = useState<readonly string[]>(view.dead);
  const rows = book.result === null ? [] : servicesOfRunbook(book.result.runbook, view.dead);
  const changed = down.length !== view.dead.length || down.some((name) => !view.dead.includes(name));
  return (
    <FormDialog
      {...SERVICES_DOWN.dialog}
      onClose={onClose}
      id={`dead ${down.join(' ')}`}
      missing={changed ? undefined : SERVICES_DOWN.nothingHasChanged}
      submit={submission(run, { do: 'mark-dead', names: [...down] }, onClose)}
      error={book.error}
    >
      <p className="t2">{SERVICES_DOWN.introduction}</p>
      {book.result !== null && rows.length === 0 && <p>{SERVICES_DOWN.empty}</p>}
      <div className="ticks">
        {rows.map((row) => {
          const is = down.includes(row.name);
          return (
            <CheckField
              key={row.name}
              {...memberOf(down, row.name, setDown)}
              label={
                <span className="row wrap">
                  <Glyph shape={is ? 'dead' : 'alive'} tone={is ? 'red' : 'green'} />
                  <b className="med">{row.name}</b>
                  <span className="t2">{SERVICES_DOWN.status(is)}</span>
                  <span className="s12 t3">{describeService(row)}</span>
                </span>
              }
            />
          );
        })}
      </div>
    </FormDialog>
  );
}
