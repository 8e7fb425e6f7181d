/** This is apart from the code that runs probes, which `status` must not load. */
import { type CheckBlock, Probe } from '../../../contract/check.ts';

/** Extracts the probe from a check by removing metadata such as id, title, severity, expiry and remedy. */
export function probeOf(block: CheckBlock): Probe {
  const {
    id: _id,
    title: _title,
    severity: _severity,
    expires: _expires,
    remedy: _remedy,
    suspects: _suspects,
    needs_alive: _needed,
    covers: _covers,
    target: _target,
    ...probe
  } = block;
  return Probe.parse(probe);
}
