/** The files of the merge program, keyed by their path in its folder on the target. */
import { scriptFile } from '../../../base/shell/script-file.ts';

export const PROGRAM: Readonly<Record<string, string>> = {
  'merge.pl': scriptFile(new URL('./merge.pl', import.meta.url)),
  'Merge/Accounts.pm': scriptFile(new URL('./Merge/Accounts.pm', import.meta.url)),
  'Merge/Adapt.pm': scriptFile(new URL('./Merge/Adapt.pm', import.meta.url)),
  'Merge/Admission.pm': scriptFile(new URL('./Merge/Admission.pm', import.meta.url)),
  'Merge/Data.pm': scriptFile(new URL('./Merge/Data.pm', import.meta.url)),
  'Merge/Deviations.pm': scriptFile(new URL('./Merge/Deviations.pm', import.meta.url)),
  'Merge/Dpkg.pm': scriptFile(new URL('./Merge/Dpkg.pm', import.meta.url)),
  'Merge/Files.pm': scriptFile(new URL('./Merge/Files.pm', import.meta.url)),
  'Merge/HostKeys.pm': scriptFile(new URL('./Merge/HostKeys.pm', import.meta.url)),
  'Merge/Login.pm': scriptFile(new URL('./Merge/Login.pm', import.meta.url)),
  'Merge/OwnAccounts.pm': scriptFile(new URL('./Merge/OwnAccounts.pm', import.meta.url)),
  'Merge/PackagePlan.pm': scriptFile(new URL('./Merge/PackagePlan.pm', import.meta.url)),
  'Merge/Policy.pm': scriptFile(new URL('./Merge/Policy.pm', import.meta.url)),
  'Merge/Programs.pm': scriptFile(new URL('./Merge/Programs.pm', import.meta.url)),
  'Merge/Record.pm': scriptFile(new URL('./Merge/Record.pm', import.meta.url)),
  'Merge/Release.pm': scriptFile(new URL('./Merge/Release.pm', import.meta.url)),
  'Merge/Sandbox.pm': scriptFile(new URL('./Merge/Sandbox.pm', import.meta.url)),
  'Merge/Settings.pm': scriptFile(new URL('./Merge/Settings.pm', import.meta.url)),
  'Merge/Site.pm': scriptFile(new URL('./Merge/Site.pm', import.meta.url)),
  'Merge/Software.pm': scriptFile(new URL('./Merge/Software.pm', import.meta.url)),
  'Merge/Sshd.pm': scriptFile(new URL('./Merge/Sshd.pm', import.meta.url)),
  'Merge/Stage.pm': scriptFile(new URL('./Merge/Stage.pm', import.meta.url)),
  'Merge/Undo.pm': scriptFile(new URL('./Merge/Undo.pm', import.meta.url)),
  'Merge/UserUnits.pm': scriptFile(new URL('./Merge/UserUnits.pm', import.meta.url)),
};
