/** Findings, each with its action and the way to accept it. Every screen shows them with this list. */
import { type ReactNode, use, useState } from 'react';
import {
  describeFinding,
  type Finding,
  type FindingDecision,
  isChangedBackup,
  keyOf,
  labelOf,
  nameOwners,
  ownerOf,
} from '../../../electron/contract/findings.ts';
import { HomeContext } from '../app/home-context.ts';
import { useNavigation } from '../app/navigation.ts';
import { routeToFix } from '../app/route-to-work.ts';
import { useEngine } from '../engine-context.ts';
import { useNow } from '../use-now.ts';
import { formatDayTime } from '../wording.ts';
import { Button } from './Buttons.tsx';
import { ConfirmDialog } from './ConfirmDialog.tsx';
import { StatusWord } from './StatusLabels.tsx';
import { FINDING_LOOKS, FINDINGS } from './texts.ts';

interface DecisionProps {
  /** Replaces `findings.decide`, for a system that is not saved yet. */
  decide?: ((decision: FindingDecision) => Promise<unknown>) | undefined;
  onChanged?: (() => void) | undefined;
}

interface ListProps extends DecisionProps {
  findings: readonly Finding[];
  /** False on a page about one system, where the level takes the owner's place. */
  showsOwners?: boolean;
  /** The evidence of a shared finding grows with each system, so an overview leaves it to their pages and the dialog. */
  isOverview?: boolean;
  /** Follows the text of a finding that is not accepted. */
  adviceOf?(finding: Finding): string | null;
  /** Replaces the button that leads to the finding's action. */
  actionOf?(finding: Finding): ReactNode;
}

/** The list has no frame or title, so place it in a `Card`. */
export function FindingList({
  findings,
  showsOwners = true,
  isOverview = false,
  adviceOf,
  actionOf,
  ...decision
}: ListProps) {
  if (findings.length === 0) return null;
  return (
    <ul className="finding-list">
      {findings.map((finding) => {
        const text = isOverview && finding.systems.length > 1 ? finding.text : describeFinding(finding);
        const word = labelOf(finding);
        const look = FINDING_LOOKS[finding.accepted === undefined ? finding.level : 'accepted'];
        return (
          <li key={keyOf(finding)}>
            <StatusWord state={{ ...look, word }}>
              {showsOwners ? (
                <span title={word}>
                  <span className="sr">{word}: </span>
                  {nameOwners(finding)}
                </span>
              ) : null}
            </StatusWord>
            <p>
              {text} {finding.accepted === undefined && <span className="t2">{adviceOf?.(finding)}</span>}{' '}
              {finding.since !== null && <Since at={finding.since} />}
            </p>
            <div className="row">
              {finding.accepted === undefined && (actionOf ? actionOf(finding) : <FixButton finding={finding} />)}
              <DecideButton finding={finding} {...decision} />
            </div>
          </li>
        );
      })}
    </ul>
  );
}

function Since({ at }: { at: string }) {
  return <time dateTime={at}>{FINDINGS.since(formatDayTime(at, useNow()))}</time>;
}

/** @param onPress Replaces the navigation, on the page where the action takes place. */
export function FixButton({ finding, onPress }: { finding: Finding; onPress?: (() => void) | undefined }) {
  const home = use(HomeContext);
  const { go, start } = useNavigation();
  const to = home === null ? null : routeToFix(finding, home);
  if (finding.action === null || to === null) return null;
  const text = FINDINGS.actions[finding.action.action];
  const navigate = (): void => ('screen' in to ? go(to) : start(to));
  return (
    <Button label={FINDINGS.buttonFor(text, finding.action.title)} onPress={onPress ?? navigate}>
      {text}
    </Button>
  );
}

/** Accepts a finding with a reason, or withdraws its acceptance. */
export function DecideButton({ finding, ...decision }: DecisionProps & { finding: Finding }) {
  // The dialog keeps the finding as the user saw it, even if someone else decides it meanwhile.
  const [shown, setShown] = useState<Finding | null>(null);
  if (finding.can_accept !== true) return null;
  const { button } = finding.accepted === undefined ? FINDINGS.accept : FINDINGS.withdraw;
  return (
    <>
      <Button label={FINDINGS.buttonFor(button, finding.subject)} onPress={() => setShown(finding)}>
        {button}
      </Button>
      {shown !== null && <DecisionDialog finding={shown} {...decision} onClose={() => setShown(null)} />}
    </>
  );
}

function DecisionDialog({
  finding,
  decide,
  onChanged,
  onClose,
}: DecisionProps & { finding: Finding; onClose(): void }) {
  const { client } = useEngine();
  const isAccepting = finding.accepted === undefined;
  const { title, label, effect } = isAccepting ? FINDINGS.accept : FINDINGS.withdraw;
  const confirm = async ({ by, reason }: { by: string; reason: string }): Promise<void> => {
    const decision = { owner: ownerOf(finding), ids: [finding.id], by, reason: isAccepting ? reason : null };
    await (decide === undefined ? client.call('findings.decide', decision) : decide(decision));
    onChanged?.();
  };
  return (
    <ConfirmDialog
      id={`decide ${keyOf(finding)}`}
      title={title}
      label={label}
      reason={isAccepting ? FINDINGS.reason : undefined}
      name="remembered"
      afterFields={<p className="s13 t2">{isAccepting && isChangedBackup(finding) ? FINDINGS.newReference : effect}</p>}
      onConfirm={confirm}
      onClose={onClose}
    >
      <p className="anywhere">
        <b className="semi">{nameOwners(finding)}:</b> {describeFinding(finding)}
      </p>
      {isAccepting && finding.code === 'ransomware' && <p>{FINDINGS.ransomware}</p>}
    </ConfirmDialog>
  );
}
