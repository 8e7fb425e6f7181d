/** The final steps of a ceremony: the quorum result, the verification record and the signatures. */
import { describeVerification, judgeVerification } from '../../../../../electron/contract/judge-verification.ts';
import { useState } from 'react';
import { capitalize } from '../../../../../electron/contract/wording.ts';
import { useNavigation } from '../../../app/navigation.ts';
import { HISTORY, REMEDIES } from '../texts.ts';
import { Button, PrimaryButton } from '../../../components/Buttons.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { useAction, useEngine, useCall } from '../../../engine-context.ts';
import { VerificationReportDialog } from '../dialogs/SheetDialog.tsx';
import { isWholeKeyFormat } from '../../../../../electron/contract/recovery-keys.ts';
import type { CeremonyView } from '../../../../../electron/contract/key-register.ts';
import { StatusWord } from '../../../components/StatusLabels.tsx';
import { CeremonyFrame, BigVerdict, type CeremonyPanelProps } from './CeremonyFrame.tsx';
import { CeremonySheets } from './CeremonySheets.tsx';
import { SignPanel } from './SignPanel.tsx';
import { sharesToSeal, takesAnySheet, unvisitedShares, type CeremonyPosition, failedShares } from './stages.ts';
import { CEREMONY, END, ceremonyVerdict, FINDINGS, ceremonyShareLabel, holderName } from './texts.ts';
import { RestoreTester } from './Evidence.tsx';

type EndProps = CeremonyPanelProps & { onGo(place: CeremonyPosition): void };

export function EndPanel(props: EndProps) {
  switch (props.ceremony.state) {
    case 'open':
      if (props.ceremony.goal === 'L1') return <WriteRecord {...props} />;
      return isWholeKeyFormat(props.ceremony.scheme) ? <NotEntered {...props} /> : <Prove {...props} />;
    case 'proven':
      return <WriteRecord {...props} />;
    case 'signing':
      return <SignPanel {...props} />;
    case 'finished':
      return <Finished {...props} />;
    case 'aborted':
      return null;
  }
}

/** Shown for an unsplit key that has not been entered yet, so nothing is verified. */
function NotEntered({ ceremony, onEnd, onGo }: EndProps) {
  const [only] = ceremony.shares;
  const enter = (): void => {
    if (only !== undefined) onGo({ kind: 'share', x: only.x });
  };
  return (
    <CeremonyFrame
      {...END.notEntered}
      error={null}
      onEnd={onEnd}
      actions={<PrimaryButton id={`enter ${ceremony.id}`} label={END.enterKey} onPress={enter} />}
    />
  );
}

function Prove({ ceremony, onView, onEnd, onGo }: EndProps) {
  const prove = useCall('escrow.ceremony.prove', { ceremony: ceremony.id }, onView);
  const missing = ceremony.threshold - ceremony.entered;
  const hasEntry = takesAnySheet(ceremony);
  const next = hasEntry ? undefined : unvisitedShares(ceremony)[0];
  const title = END.sharesEntered(missing, ceremony.entered);
  return (
    <CeremonyFrame
      focused={hasEntry && missing > 0}
      title={title}
      lead={END.howRebuilt}
      error={prove.error}
      onEnd={onEnd}
      actions={
        <>
          {next !== undefined && (
            <Button onPress={() => onGo({ kind: 'share', x: next.x })}>{END.goTo(next.slot, next.custody)}</Button>
          )}
          <PrimaryButton
            id={`prove ${ceremony.id} ${ceremony.entered}`}
            label={END.rebuild(prove.busy)}
            missing={missing > 0 ? END.needShares(missing) : undefined}
            busy={prove.busy}
            onPress={prove.run}
          />
        </>
      }
    >
      {hasEntry && <CeremonySheets ceremony={ceremony} x={null} onView={onView} />}
      <ShareResults ceremony={ceremony} />
    </CeremonyFrame>
  );
}

/** A key with bags or witnesses requires a reason for every unchecked share, so none is skipped silently. */
function WriteRecord({ ceremony, onView, onEnd, onGo }: EndProps) {
  const { client } = useEngine();
  const [reason, setReason] = useState('');
  const open = sharesToSeal(ceremony);
  const unvisited = unvisitedShares(ceremony);
  const left = ceremony.uses_bags || ceremony.witnesses_needed > 0 ? unvisited : [];
  const isBegun = ceremony.shares.some((share) => share.state !== 'waiting');
  const hasEntry = takesAnySheet(ceremony) && ceremony.quorum?.state !== 'match';
  const write = useAction(async () => {
    for (const { x } of left)
      onView(
        await client.call('escrow.ceremony.leave-out', {
          ceremony: ceremony.id,
          x,
          reason: reason.trim().slice(0, 400),
        }),
      );
    onView(await client.call('escrow.ceremony.finish', { ceremony: ceremony.id }));
  });
  const { title, state } = ceremonyVerdict(ceremony);
  const missing = firstMissing(
    [isBegun, END.needCheck],
    [open.length <= 0, END.needBag(capitalize(open[0]?.slot ?? ''))],
    [left.length <= 0 || reason.trim() !== '', END.needReason(left.length)],
  );
  const [first] = takesAnySheet(ceremony) ? [] : [...open, ...unvisited];
  return (
    <CeremonyFrame
      focused={hasEntry}
      title={<BigVerdict state={state}>{title}</BigVerdict>}
      error={write.error}
      onEnd={onEnd}
      actions={
        <>
          {first !== undefined && (
            <Button onPress={() => onGo({ kind: 'share', x: first.x })}>{END.goTo(first.slot, first.custody)}</Button>
          )}
          <PrimaryButton
            id={`record ${ceremony.id}`}
            label={END.writeRecord}
            missing={missing}
            busy={write.busy}
            onPress={write.run}
          />
        </>
      }
    >
      {hasEntry && <CeremonySheets ceremony={ceremony} x={null} onView={onView} />}
      <CeremonyFindings ceremony={ceremony} />
      <ShareResults ceremony={ceremony} />
      {left.length > 0 && (
        <div className="form">
          <TextField
            label={END.whySkipped(left.map(({ slot }) => slot).join(' and '), left.length)}
            value={reason}
            onChange={setReason}
            placeholder={END.reasonExample}
          />
        </div>
      )}
    </CeremonyFrame>
  );
}

function Finished({ ceremony, history, onDone, deliver }: EndProps) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const [reading, setReading] = useState(false);
  const row = history.find(({ id }) => id === ceremony.verification);
  const done = useAction(async () => {
    if (deliver !== undefined && ceremony.delivered.length === 0) await deliver.run();
    onDone(
      await client.call('escrow.ceremony.abort', {
        ceremony: ceremony.id,
        reason: END.endReason,
      }),
    );
  });
  const resplit = useAction(async () => {
    await client.call('escrow.ceremony.abort', { ceremony: ceremony.id, reason: END.endReason });
    go({ screen: 'make-escrow', key: ceremony.key, as: 'reshare' });
  });
  const mayResplit = deliver === undefined && !isWholeKeyFormat(ceremony.scheme) && hasBadShare(ceremony);
  const outcome = row === undefined ? 'passed' : judgeVerification(row);
  const state = outcome === 'passed' ? ceremonyVerdict(ceremony).state : HISTORY[outcome];
  const held = ceremony.goal !== 'L1' && !isWholeKeyFormat(ceremony.scheme);
  return (
    <CeremonyFrame
      title={
        <BigVerdict state={state}>
          {END.recorded(outcome !== 'passed', row?.signatures.map(({ name }) => name) ?? [])}
        </BigVerdict>
      }
      error={done.error ?? resplit.error}
      onEnd={null}
      escape={CEREMONY.leave(held)}
      covered={reading}
      actions={
        <>
          {mayResplit && <Button onPress={resplit.run}>{REMEDIES.reshare}</Button>}
          <Button onPress={() => setReading(true)}>{END.readRecord}</Button>
          <PrimaryButton
            id={`done ${ceremony.id}`}
            label={deliver?.label ?? END.finish(held)}
            busy={done.busy}
            onPress={done.run}
          />
        </>
      }
    >
      {row !== undefined && <p className="said">{describeVerification(row)}</p>}
      <CeremonyFindings ceremony={ceremony} />
      <ShareResults ceremony={ceremony} />
      {reading && ceremony.verification !== null && (
        <VerificationReportDialog id={ceremony.verification} onClose={() => setReading(false)} />
      )}
    </CeremonyFrame>
  );
}

// Shows a ceremony's results for each share and for the key, with a one-sentence summary.

function ShareResults({ ceremony }: { ceremony: CeremonyView }) {
  return (
    <ul className="shares-list">
      {ceremony.shares.map((share) => (
        <li key={share.x}>
          {!isWholeKeyFormat(ceremony.scheme) && <span className="no tn">{share.slot.replace(/^share /u, '')}</span>}
          <span className="grow">{holderName(share)}</span>
          <StatusWord state={ceremonyShareLabel(share)} />
        </li>
      ))}
    </ul>
  );
}

const hasBadShare = (ceremony: CeremonyView): boolean =>
  failedShares(ceremony).some(({ result }) => result !== 'no-commitment');

function CeremonyFindings({ ceremony }: { ceremony: CeremonyView }) {
  const { quorum } = ceremony;
  const failed = failedShares(ceremony);
  const agreement = ceremony.agreement?.state === 'cannot-tell' ? null : ceremony.agreement;
  return (
    <>
      {quorum !== null && quorum.state !== 'match' && <p className="s13 t2">{quorum.detail}</p>}
      {failed.map((share) => (
        <p key={share.x} className="s13 with-state">
          <StatusWord state={ceremonyShareLabel(share)} />{' '}
          <span className="t1">
            {capitalize(share.slot)}
            {share.custody === null ? '' : `, ${share.custody.custodian}`}: {share.detail ?? ''}
          </span>
        </p>
      ))}
      {hasBadShare(ceremony) && <p className="s13 med">{FINDINGS.whatToDo(isWholeKeyFormat(ceremony.scheme))}</p>}
      {agreement !== null && (
        <p className="s13 with-state">
          <StatusWord state={FINDINGS[agreement.state]} /> <span className="t2">{agreement.detail}</span>
        </p>
      )}
      <RestoreTester ceremony={ceremony} />
    </>
  );
}
