import type { PackVerification } from '../../../../electron/contract/audit-pack.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { AUDIT_PACK } from './texts.ts';

const TONES = { verified: 'green', unconfirmed: 'amber', failed: 'red' } as const;

/** Shows the result of verifying an audit pack against the keys that this laptop trusts. */
export function PackVerificationResult({ ok, verdict, headline, signed, problems }: PackVerification) {
  return (
    <Notice tone={TONES[verdict]}>
      <b className="med">{headline}</b> {ok && signed?.title} {verdict === 'unconfirmed' && AUDIT_PACK.useVerifier}
      {problems.length > 0 && (
        <ul className="problems">
          {problems.map(({ message }, index) => (
            <li key={index}>
              <Glyph tone="red" size={12} />
              <span className="anywhere">{message}</span>
            </li>
          ))}
        </ul>
      )}
    </Notice>
  );
}
