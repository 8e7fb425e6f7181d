import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { NOT_ISOLATED } from '../../../../electron/contract/isolation.ts';
import type { PlaceFinding } from '../../../../electron/contract/place-tests.ts';
import { isReadyToRun } from '../../../../electron/contract/vocabulary.ts';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { Flag, Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { FAILED_BACKUP_LABEL, READINESS_LABELS, SIGNATURE_LABELS } from '../../components/texts.ts';
import type { StartDraft } from './start-draft.ts';
import { WARNINGS } from './texts.ts';

type Failure = PlaceFinding['about'] | 'untested' | 'host-key';
const FAILURES: Readonly<Partial<Record<Failure, string>>> = {
  untested: WARNINGS.untested,
  login: WARNINGS.noAnswer,
  'host-key': WARNINGS.hostKey,
  content: WARNINGS.notEmpty,
};

/** Shows pre-start warnings. Overriding one requires a reason, which is recorded in the audit log. */
export function StartWarnings({
  failure,
  prepared,
  draft,
  onChange,
}: {
  /** The pre-flight check that a target failed, or null if all passed. */
  failure: Failure | null;
  prepared: MethodResult<'run.prepare'>;
  draft: StartDraft;
  onChange(part: Partial<StartDraft>): void;
}) {
  const { signature, readiness, needs, doubt, short_of = [] } = prepared;
  return (
    <div className="acks">
      <div className="row wrap">
        <span className="t2">{WARNINGS.runbook}</span>
        {failure !== null && (
          <Flag tone={failure === 'untested' ? 'grey' : 'red'}>{FAILURES[failure] ?? WARNINGS.checkFailed}</Flag>
        )}
        {(failure === null || !isReadyToRun(readiness)) && (
          <StatusWord
            state={isReadyToRun(readiness) && doubt !== null ? FAILED_BACKUP_LABEL : READINESS_LABELS[readiness]}
          />
        )}
        {doubt !== null && <span>{doubt}</span>}
        <StatusWord state={SIGNATURE_LABELS[signature.state]}>
          {signature.state === 'signed' ? WARNINGS.signedBy(signature.signers) : undefined}
        </StatusWord>
        {signature.reason !== undefined && <span className="s12 t3">{signature.reason}</span>}
      </div>
      {short_of.map(({ role, wanted, enrolled }) => (
        <p key={role} className="s12 t2">
          {WARNINGS.tooFewPeople(role, wanted, enrolled)}
        </p>
      ))}
      {prepared.is_unisolated === true && (
        <>
          <Notice tone="amber">{NOT_ISOLATED.beforeRehearsal}</Notice>
          <CheckField
            label={WARNINGS.withoutIsolation}
            value={draft.withoutIsolation === true}
            onChange={(withoutIsolation) => onChange({ withoutIsolation })}
          />
        </>
      )}
      {/* The browser does not scroll a focused field into view if the buttons only partly cover it. */}
      <div className="pair2" onFocus={({ target }) => target.scrollIntoView({ block: 'nearest' })}>
        {needs.includes('not-ready') && (
          <TextField
            label={isReadyToRun(readiness) ? WARNINGS.whyTooFew : WARNINGS.whyNotReady}
            placeholder={WARNINGS.recorded}
            required
            value={draft.notReady}
            onChange={(notReady) => onChange({ notReady })}
          />
        )}
        {needs.includes('unsigned') && (
          <TextField
            label={WARNINGS.whyUnsigned}
            placeholder={WARNINGS.recorded}
            required
            value={draft.unsigned}
            onChange={(unsigned) => onChange({ unsigned })}
          />
        )}
      </div>
    </div>
  );
}
