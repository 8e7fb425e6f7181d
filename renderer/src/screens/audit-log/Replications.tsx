/** Lists the copies of the audit log in Object Lock buckets, and lets the user create another. */
import { TaskCard, useTask } from '../../components/LongTask.tsx';
import { CloudUpload } from 'lucide-react';
import { useState } from 'react';
import type { Replication } from '../../../../electron/contract/replication.ts';
import { parseTypedPeriod } from '../../../../electron/contract/typed-duration.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import { PrimaryButton } from '../../components/Buttons.tsx';
import { DialogBox } from '../../components/DialogBox.tsx';
import { DialogButton } from '../../components/DialogButton.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { TextField } from '../../components/Fields.tsx';
import { firstMissing, useForm } from '../../components/FormDialog.tsx';
import { NameField } from '../../components/NameField.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { CONTROLS, FORM } from '../../components/texts.ts';
import { type Query, useAction, useEngine, useQuery } from '../../engine-context.ts';
import { useNow } from '../../use-now.ts';
import { formatDayTime, formatShortDay } from '../../wording.ts';
import { COPIES, COPY, copyLabel } from './texts.ts';

const SHOWN = 8;

function Row({ replication, running }: { replication: Replication; running: boolean }) {
  const now = useNow();
  const { started_at, folder, endpoint, by, entries, signed, objects, created, bytes, locked_until, problems, reason } =
    replication;
  const isCopied = replication.state !== 'failed';
  return (
    <tr>
      <td className="nw tn">
        {formatDayTime(started_at, now)}
        <div className="sub">{by === null ? '' : by}</div>
      </td>
      <td>
        <span className="mono s12 anywhere">{folder}</span>
        <div className="sub wrap">{endpoint === null ? COPIES.aws : endpoint}</div>
      </td>
      <td className="tn">
        {isCopied ? entries : '–'}
        {isCopied && signed < entries && <div className="sub wrap">{COPIES.signedUpTo(signed)}</div>}
      </td>
      <td>
        <StatusWord state={copyLabel(replication, running)} />
        <div className="sub wrap">
          {reason !== null
            ? reason
            : problems[0] !== undefined
              ? COPIES.problems(problems[0], problems.length)
              : objects === null
                ? ''
                : COPIES.objects(objects, created ?? 0, formatBytes(bytes ?? 0))}
        </div>
      </td>
      <td className="nw tn">{locked_until === null ? '–' : formatShortDay(locked_until, now)}</td>
    </tr>
  );
}

export function Replications() {
  const query = useQuery('record.replications', {});
  const all = query.result?.replications ?? [];
  const running = query.result?.running === true;
  return (
    <section className="card" aria-labelledby="copies">
      <header>
        <CloudUpload size={16} strokeWidth={1.75} aria-hidden="true" />
        <h2 id="copies">{COPIES.title}</h2>
        <span className="end">
          <DialogButton text={COPIES.copyRecord} onClosed={query.reload}>
            {(close) => <ReplicateDialog last={all[0] ?? null} query={query} onClose={close} />}
          </DialogButton>
        </span>
      </header>
      <ErrorMessage error={query.error} />
      {all.length === 0 ? (
        <div className="body">
          <p className="t2">{COPIES.empty}</p>
        </div>
      ) : (
        <div className="scroll-x">
          <Table className="copies" columns={COPIES.columns}>
            {all.slice(0, SHOWN).map((one, index) => (
              <Row key={one.id} replication={one} running={running && index === 0} />
            ))}
          </Table>
        </div>
      )}
    </section>
  );
}

function ReplicateDialog({
  last,
  query,
  onClose,
}: {
  last: Replication | null;
  query: Query<unknown>;
  onClose(): void;
}) {
  const { client } = useEngine();
  const { form: asked, field } = useForm({ to: last?.to ?? '', endpoint: last?.endpoint ?? '', retain: '1y', by: '' });
  const retain = parseTypedPeriod(asked.retain) ?? '';
  const task = useTask('replicate');
  const [done, setDone] = useState<Replication | null>(null);
  const copy = useAction(async () => {
    try {
      setDone(
        await client.call('record.replicate', {
          to: asked.to.trim(),
          by: asked.by.trim(),
          retain,
          ...(asked.endpoint.trim() === '' ? {} : { endpoint: asked.endpoint.trim() }),
        }),
      );
    } finally {
      query.reload();
    }
  });
  const missing = firstMissing(
    [asked.to, COPY.enterBucket],
    [asked.by, FORM.needName],
    [/^[1-9]\d*(?:d|mo|y)$/u.test(retain), COPY.lockFormat],
  );
  const title = done !== null ? COPY.resultTitle(done.state === 'done') : COPY.title(copy.busy);
  // Reuse one dialog and one primary button for all stages. The focus then stays put, so an extra Enter cannot close
  // the dialog.
  return (
    <DialogBox
      title={title}
      error={copy.error}
      onClose={onClose}
      escape={done !== null ? COPY.close : copy.busy ? CONTROLS.escapeContinues : CONTROLS.escapeCancels}
      actions={
        <>
          {done === null ? (
            <PrimaryButton
              key="one"
              id={`copy ${asked.to} ${asked.endpoint}`}
              label={COPY.submit(copy.busy)}
              missing={copy.busy ? undefined : missing}
              busy={copy.busy}
              onPress={copy.run}
            />
          ) : (
            <PrimaryButton key="one" id="copied" label={COPY.done} onPress={onClose} />
          )}
        </>
      }
    >
      {done !== null ? (
        <Result {...done} />
      ) : copy.busy ? (
        <div className="stack loose">
          <TaskCard task={task} />
          <p className="t2">{COPY.stopHint}</p>
        </div>
      ) : (
        <div className="stack loose">
          <TextField {...COPY.bucketAndPrefix} mono {...field('to')} autoFocus />
          <TextField {...COPY.endpoint} mono {...field('endpoint')} />
          <TextField {...COPY.lockedFor} {...field('retain')} />
          <NameField {...field('by')} />
          <p className="t2 s13">{COPY.accessKeys(<span className="mono">blackstart-s3/BUCKET</span>)}</p>
        </div>
      )}
    </DialogBox>
  );
}

function Result({ state, entries, objects, created, bytes, folder, problems }: Replication) {
  const good = state === 'done';
  return (
    <Notice tone={good ? 'green' : 'red'}>
      <b className="med">{good ? COPY.copied(entries, objects ?? 0) : COPY.problems(problems.length)}</b>{' '}
      {COPY.added(created ?? 0, formatBytes(bytes ?? 0))}
      <div className="mono s12 t2 gap-top anywhere">{folder}</div>
      {problems.length > 0 && (
        <ul className="problems">
          {problems.slice(0, 12).map((problem) => (
            <li key={problem}>{problem}</li>
          ))}
        </ul>
      )}
    </Notice>
  );
}
