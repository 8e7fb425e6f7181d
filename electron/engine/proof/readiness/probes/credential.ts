/** `credential`: break-glass credentials are there and have not expired. Values are never shown. */
import { decodeText } from '../../../base/files/decode-text.ts';
import { judgeAws } from '../credential/aws.ts';
import { judgeCertificate } from '../credential/judge-expiry.ts';
import { judgeKubeconfig } from '../credential/kubeconfig.ts';
import { readCheckedFile } from '../read-checked-file.ts';
import { fail } from '../../../backup/core/outcome.ts';
import type { ProbeRunner } from '../probe.ts';

/** Fails when missing, incomplete or expired; warns where no expiry can be read; unknown where only its service could tell. */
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
