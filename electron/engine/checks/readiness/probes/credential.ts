/**
 * The `credential` probe checks that break-glass credentials exist and have not expired. It never shows their values.
 */
import { decodeText } from '../../../base/files/decode-text.ts';
import { judgeAws } from '../credential/aws.ts';
import { judgeCertificate } from '../credential/judge-expiry.ts';
import { judgeKubeconfig } from '../credential/kubeconfig.ts';
import { readCheckedFile } from '../read-checked-file.ts';
import { fail } from '../../../backups/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

/**
 * Fails if the credential is missing, incomplete or expired. Warns if the expiry is unknown. Returns `unknown` if it
 * can only be checked online.
 */
export const probeCredential: ProbeRunner<'credential'> = async (probe, context) => {
  const path = context.resolve(probe.path);
  const bytes = readCheckedFile(path);
  if (typeof bytes === 'string') return fail(bytes, { path });
  const check = { probe, context, path, evidence: { path } };
  if (probe.what === 'certificate') return judgeCertificate(bytes, check);
  const decoded = decodeText(bytes);
  if (!decoded.ok) return fail(`${path} cannot be read. ${decoded.fault.message} ${decoded.fault.fix}`, { path });
  return probe.what === 'aws' ? judgeAws(decoded.text, check) : judgeKubeconfig(decoded.text, check);
};
