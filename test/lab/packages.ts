/**
 * Handles the lab units' Debian packages like those of the tests: installs them as root, and otherwise prints the
 * install command.
 */
import { installPackages, isDebian, missingPackages } from '../../scripts/system-packages.mjs';

const mayInstall = (): boolean => process.getuid?.() === 0;

/** Helper for `missing()`. Returns null if all packages are installed or `up` can install them. */
export function packagesMissing(names: readonly string[]): string | null {
  if (!isDebian()) return `it needs Debian's packages ${names.join(', ')}`;
  const missing = missingPackages(names);
  if (missing.length === 0 || mayInstall()) return null;
  return `Debian packages are not installed: sudo apt-get install -y --no-install-recommends ${missing.join(' ')}`;
}

/** Helper for `up()`. Installs any missing packages, and throws if that fails. */
export function ensurePackages(names: readonly string[]): void {
  const missing = missingPackages(names);
  if (missing.length > 0 && !installPackages(missing))
    throw new Error(`could not install the Debian packages ${missing.join(', ')}`);
}
