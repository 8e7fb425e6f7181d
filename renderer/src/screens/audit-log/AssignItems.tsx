/** The owners and due dates that an improvement plan needs before it is signed. */
import { useState } from 'react';
import type { ReportStatus } from '../../../../electron/contract/report-signature.ts';
import { Day } from '../../../../electron/contract/scalars.ts';
import { proposeDueDate } from '../../../../electron/contract/tabletop/plan.ts';
import { Button } from '../../components/Buttons.tsx';
import { TextField } from '../../components/Fields.tsx';
import { useEngine, useQuery } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { ASSIGN } from './texts.ts';

interface Row {
  id: string;
  runbook: string;
  title: string;
  owner: string;
  due: string;
}

export interface Assignments {
  rows: Row[];
  setRows(rows: Row[]): void;
  missing: string | undefined;
  save(by: string): Promise<void>;
}

const hasDate = ({ due }: Row): boolean => Day.safeParse(due.trim()).success;
const hasOwner = ({ owner }: Row): boolean => owner.trim() !== '';

export function useAssignments({ unassigned = [] }: ReportStatus): Assignments {
  const { client } = useEngine();
  const now = useNow();
  const [rows, setRows] = useState(() =>
    unassigned.map((item): Row => ({ ...item, owner: item.owner ?? '', due: item.due ?? proposeDueDate(now) })),
  );
  const save = async (by: string): Promise<void> => {
    if (rows.length === 0) return;
    // After a wrong passphrase, some rows are already saved.
    const { findings } = await client.call('finding.plan', {});
    for (const { id, runbook, owner, due } of rows) {
      const set = { owner: owner.trim(), due: due.trim() };
      const saved = findings.find((item) => item.id === id && item.runbook === runbook);
      if (saved?.owner !== set.owner || saved.due !== set.due)
        await client.call('finding.change', { id: `${runbook}/${id}`, by, reason: ASSIGN.reason, set });
    }
  };
  const lacksDate = rows.every(hasDate) ? undefined : ASSIGN.dateFormat;
  return { rows, setRows, missing: rows.every(hasOwner) ? lacksDate : ASSIGN.needOwner, save };
}

export function AssignItems({ run, signer, rows, setRows }: Assignments & { run: string; signer: string }) {
  const people = useQuery('run.view', { run }).result?.exercise?.people.map(({ name }) => name) ?? [];
  const change = (changed: Row, part: Partial<Row>): void =>
    setRows(rows.map((row) => (row === changed ? { ...row, ...part } : row)));
  const assignRest = (): void => setRows(rows.map((row) => (hasOwner(row) ? row : { ...row, owner: signer })));
  return (
    <section className="stack" aria-label={ASSIGN.title}>
      <div className="row">
        <p className="grow">{ASSIGN.detail}</p>
        <Button disabled={signer === '' || rows.every(hasOwner)} onPress={assignRest}>
          {ASSIGN.rest(signer)}
        </Button>
      </div>
      {rows.map((row, index) => (
        <div key={row.id} className="assign-row" role="group" aria-label={row.title}>
          <p className="med anywhere">{row.title}</p>
          <TextField
            label={ASSIGN.owner}
            value={row.owner}
            suggestions={people}
            autoFocus={index === 0}
            onChange={(owner) => change(row, { owner })}
          />
          <TextField
            label={ASSIGN.due}
            value={row.due}
            problem={hasDate(row) ? null : ASSIGN.dateFormat}
            onChange={(due) => change(row, { due })}
          />
        </div>
      ))}
    </section>
  );
}
