/** The one calendar: rehearsals, tabletop exercises and key ceremonies, by due date. */
import { useState } from 'react';
import type {
  CalendarEntry,
  ScheduledCeremony,
  ScheduledExercise,
  TriggeredExercise,
} from '../../../../electron/contract/exercises.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Notice, SavedNotice, StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { formatShortDay } from '../../wording.ts';
import { CALENDAR, EXERCISES, EXERCISE_KINDS, dueState, describeDueDate, type CalendarRow } from './texts.ts';

/** Returns a handler that opens the start form of an exercise or a ceremony. */
function useBegin(): (row: CalendarRow) => void {
  const { go, start } = useNavigation();
  return (row) => {
    if (row.kind === 'ceremony') return go({ screen: 'escrow', id: row.key, ceremonyFor: row.version });
    const { mode } = EXERCISE_KINDS[row.kind];
    // A runbook's own key exercise does not name its key.
    return mode === null ? go({ screen: 'escrow', id: null }) : start({ runbook: row.runbook, mode });
  };
}

function ExerciseDescription({ drill }: { drill: ScheduledExercise | TriggeredExercise }) {
  const { objective = null, scope = null, duration_s = null, success = [] }: Partial<ScheduledExercise> = drill;
  const kind = drill.rehearsal_emulates === undefined ? EXERCISE_KINDS[drill.kind].word : CALENDAR.realExercise;
  const parts = [
    objective === null ? null : CALENDAR.goal(objective),
    scope === null ? null : CALENDAR.scope(scope),
  ].flatMap((text) => (text === null ? [] : [text]));
  return (
    <>
      <div className="med">{drill.title}</div>
      <div className="sub wrap t2">{CALENDAR.drill(kind, drill.runbook_title, duration_s)}</div>
      {drill.rehearsal_emulates !== undefined && (
        <span className="emulation s12">{CALENDAR.emulation(drill.rehearsal_emulates)}</span>
      )}
      {parts.map((text) => (
        <div key={text} className="sub wrap t2">
          {text}
        </div>
      ))}
      {success.length > 0 && (
        <>
          <div className="sub t2">{CALENDAR.passesWhen}</div>
          <ul className="success s12 t2">
            {success.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </>
      )}
    </>
  );
}

function CeremonyDescription({ ceremony }: { ceremony: ScheduledCeremony }) {
  return (
    <>
      <div className="med">{ceremony.title}</div>
      <ul className="success s12 t2">
        {ceremony.tasks.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </>
  );
}

function Row({ row, now }: { row: CalendarRow; now: number }) {
  const begin = useBegin();
  return (
    <tr>
      <td className="nw">
        <StatusWord state={dueState(row, now)} />
      </td>
      {'after' in row ? (
        <td>{CALENDAR.afterEvent(row.after)}</td>
      ) : (
        <td className="nw tn">
          {formatShortDay(row.at, now)}
          <div className="sub">{describeDueDate(row, now)}</div>
        </td>
      )}
      <td>{row.kind === 'ceremony' ? <CeremonyDescription ceremony={row} /> : <ExerciseDescription drill={row} />}</td>
      <td className="nw tn">
        {row.last === null ? <span className="t3">{CALENDAR.never}</span> : formatShortDay(row.last, now)}
      </td>
      <td className="num">
        <Button label={CALENDAR.startNamed(row)} onPress={() => begin(row)}>
          {CALENDAR.start(row)}
        </Button>
      </td>
    </tr>
  );
}

function keyOf(row: CalendarRow): string {
  return row.kind === 'ceremony'
    ? `${row.key} ${row.version} ${row.at}`
    : `${row.runbook} ${row.title} ${'after' in row}`;
}

export function Calendar({ rows, now }: { rows: readonly CalendarRow[]; now: number }) {
  const { client, dialogs } = useEngine();
  const [saved, setSaved] = useState<string | null>(null);
  const save = useAction(async () => {
    const path = await dialogs.chooseSave({ title: CALENDAR.saveTitle, name: 'exercises.ics', kinds: [] });
    if (path !== null) setSaved((await client.call('drill.export', { path })).path);
  });
  return (
    <Card className="scroll-x" title={CALENDAR.title} action={<Button onPress={save.run}>{CALENDAR.export}</Button>}>
      {(saved !== null || save.error !== null) && (
        <div className="body" role="status">
          {saved !== null && save.error === null && <SavedNotice path={saved} />}
          <ErrorMessage error={save.error} />
        </div>
      )}
      <Table className="drills" columns={CALENDAR.columns}>
        {rows.map((row) => (
          <Row key={keyOf(row)} row={row} now={now} />
        ))}
      </Table>
    </Card>
  );
}

/** Counts overdue ceremonies and exercises of the user's own systems. The examples are never reported as overdue. */
export function OverdueNotice({
  entries,
  systems,
}: {
  entries: readonly CalendarEntry[];
  systems: readonly { id: string }[];
}) {
  const begin = useBegin();
  const late = entries.filter(
    (entry) => entry.overdue_days > 0 && (entry.kind === 'ceremony' || systems.some(({ id }) => id === entry.system)),
  );
  const [first] = late;
  if (first === undefined) return null;
  return (
    <Notice tone="red">
      <div className="row">
        <span className="grow">{EXERCISES.late(late.length, first.title)}</span>
        <Button onPress={() => begin(first)}>{EXERCISES.start(first)}</Button>
      </div>
    </Notice>
  );
}
