/** A parsed system file. */
import type { Param } from '../../../contract/front-matter.ts';
import type { FormerFile } from '../../../contract/runbook.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { FieldPath } from '../../base/files/lint-finding.ts';

export interface System {
  /** File name, relative to the runbook's folder. */
  file: string;
  definition: SystemFile;
  /** The `values` field as parameters, including their rehearsal values. */
  values: Record<string, Param>;
  former: FormerFile;
  /** The application's Compose file. The digest is empty if the file does not exist. */
  compose?: { file: string; sha256: string };
  /** File name, set even if the file does not exist. */
  formerFile: string;
}

export interface SystemFault {
  path: FieldPath;
  message: string;
  fix: string;
}
