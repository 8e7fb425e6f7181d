import type { CheckResult, Evidence } from '../../../../electron/contract/readiness.ts';
import { Button } from '../../components/Buttons.tsx';
import { Notice, StatusWord } from '../../components/StatusLabels.tsx';
import { checkStatusLabel } from '../../components/texts.ts';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useNow } from '../../use-now.ts';
import { formatDayTime } from '../../wording.ts';
import type { ReadinessDialog } from './ReadinessDialogs.tsx';
import { CHECKS, formatEvidence, evidenceLabel } from './texts.ts';

/** Formats check evidence as rows with readable labels, sizes and times. */
interface EvidenceRow {
  label: string;
  value: string;
  mono: boolean;
}

const MONO = /(?:sha|digest|path|fingerprint|serial)/u;

/** Evidence fields that the verification levels already display. */
const LEVEL_FIELDS: ReadonlySet<string> = new Set([
  'rungs',
  'wanted',
  'level',
  'fetch_ms',
  'fetch_rate',
  'streamed',
  'restored_bytes',
  'restore_ms',
  'restore_rate',
  'full_size',
  'projected_ms',
  'fault',
]);

export function evidenceRows(evidence: Evidence): EvidenceRow[] {
  return Object.entries(evidence)
    .filter(([key, value]) => !LEVEL_FIELDS.has(key) && value !== null && value !== '')
    .map(([key, value]) => ({
      label: evidenceLabel(key),
      value: formatEvidence(key, value),
      mono: MONO.test(key),
    }));
}

const NEEDS_SECRET: ReadonlySet<string> = new Set(['backup', 'known-answer', 'escrow']);

interface CheckDetailProps {
  check: CheckResult;
  busy: boolean;
  onCheck(): unknown;
  /** Restores the backup on this laptop and runs all of the runbook's assertions against it. */
  onProve(): unknown;
  onDialog(dialog: ReadinessDialog): void;
}

export function CheckDetail({ check, busy, onCheck, onProve, onDialog }: CheckDetailProps) {
  const now = useNow();
  useShortcuts(check.kind === 'backup' && !busy ? [{ key: 'p', label: CHECKS.proveShortcut, run: onProve }] : []);
  const rows = evidenceRows(check.evidence);
  const bad = check.outcome === 'fail' || check.outcome === 'unknown' || check.outcome === 'warn';
  return (
    <aside className="card detail" aria-label={CHECKS.selectedCheck}>
      <header>
        <h2>{CHECKS.selectedCheck}</h2>
        <span className="end tag">{CHECKS.severity(check.severity)}</span>
      </header>
      <div className="body">
        <h3>{check.title}</h3>
        <span>
          <StatusWord state={checkStatusLabel(check)} badge />
        </span>
        <p className="t2">{check.summary}</p>
        {check.override !== null && (
          <Notice tone="amber" shape="overridden">
            “{check.override.reason}”
            <div className="s12 t2 gap-top">
              {check.override.by}, {formatDayTime(check.override.at, now)}
            </div>
          </Notice>
        )}
        {rows.length > 0 && (
          <dl className="kv">
            {rows.map((row) => (
              <div className="pair" key={row.label}>
                <dt>{row.label}</dt>
                <dd className={row.mono ? 'mono s12' : undefined}>{row.value}</dd>
              </div>
            ))}
          </dl>
        )}
        {check.checked_at !== null && (
          <p className="s12 t3">{CHECKS.checked(check, formatDayTime(check.checked_at, now), now)}</p>
        )}
        {check.remedy !== null && bad && check.checked_at !== null && (
          <div>
            <div className="label gap">{CHECKS.whatToDo}</div>
            <p>{check.remedy}</p>
          </div>
        )}
        <div className="row wrap">
          {check.kind === 'attest' ? (
            <Button onPress={() => onDialog({ kind: 'attest', check })}>{CHECKS.signOff}</Button>
          ) : (
            <Button disabled={busy} onPress={onCheck}>
              {CHECKS.run(busy)}
            </Button>
          )}
          {check.kind === 'backup' && (
            <Button letter="P" disabled={busy} onPress={onProve}>
              {CHECKS.proveThisBackup}
            </Button>
          )}
          {NEEDS_SECRET.has(check.kind) && (
            <Button onPress={() => onDialog({ kind: 'secret', check })}>{CHECKS.provideSecret}</Button>
          )}
          {bad && (
            <Button look="quiet" onPress={() => onDialog({ kind: 'override', check })}>
              {CHECKS.overrideCheck}
            </Button>
          )}
        </div>
      </div>
    </aside>
  );
}
