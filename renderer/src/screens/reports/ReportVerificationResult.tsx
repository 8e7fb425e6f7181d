import { type ReportVerification, summariseVerification } from '../../../../electron/contract/report-signature.ts';
import { formatUtcDateTime } from '../../../../electron/contract/wording.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { VERIFICATION } from '../record/texts.ts';

/** Shows the result of verifying a saved report. */
export function ReportVerificationResult(verification: ReportVerification) {
  const { signatures, sha256, device } = verification;
  const { tone, headline, problems } = summariseVerification(verification);
  return (
    <Notice tone={tone}>
      <b className="med">{headline}</b>
      <ul className="problems">
        {problems.map((problem, index) => (
          <li key={`p${index}`}>
            <Glyph tone={tone} size={12} />
            <span>{problem.message}</span>
          </li>
        ))}
        {signatures.map(({ name, role, at, holds, known }, index) => (
          <li key={`s${index}`}>
            <Glyph
              shape={holds ? (known ? 'sensed' : 'unknown') : 'failed'}
              tone={holds ? (known ? 'green' : 'amber') : 'red'}
              size={12}
            />
            <span>{VERIFICATION.signer(name, role, formatUtcDateTime(at), known)}</span>
          </li>
        ))}
      </ul>
      {device?.fingerprint !== undefined && (
        <div className="gap-top">{VERIFICATION.fingerprint(device.fingerprint)}</div>
      )}
      {sha256 !== '' && <div className="mono s12 t2 gap-top">{VERIFICATION.digest(sha256)}</div>}
    </Notice>
  );
}
