/** A system file once it is read. */
import type { Param } from '../../../../contract/front-matter.ts';
import type { FormerFile } from '../../../../contract/runbook.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import type { FieldPath } from '../../../base/files/lint-finding.ts';

export interface System {
  /** Its name, in the folder of the runbook. */
  file: string;
  definition: SystemFile;
  /** Each as a parameter, with its value for rehearsals. */
  values: Record<string, Param>;
  former: FormerFile;
  /** The Compose file of its application; the digest is empty when the file is not there. */
  compose?: { file: string; sha256: string };
  /** Its name, whether it is there or not. */
  formerFile: string;
}

export interface SystemFault {
  path: FieldPath;
  message: string;
  fix: string;
}
