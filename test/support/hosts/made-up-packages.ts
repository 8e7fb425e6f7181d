/** Gives production and a target different packages, in each way that a merge must handle. */
import { quote } from './shell.ts';

interface MadeUpPackage {
  name: string;
  version?: string;
  /** Further lines of the control file. */
  control?: string[];
  /** Each contains the package's name and version. */
  files?: string[];
  preinst?: string;
}

const FOLDER = '/usr/share/made-up';

/** Returns a script that builds the packages into a folder. */
export function buildPackages(into: string, packages: readonly MadeUpPackage[]): string {
  const lines = packages.flatMap(({ name, version = '1', control = [], files = [name], preinst = '' }) => {
    const fields = [
      `Package: ${name}`,
      `Version: ${version}`,
      'Architecture: all',
      'Maintainer: Example',
      'Description: Example',
    ];
    return [
      `cd "$(mktemp -d)"; chmod 755 .; mkdir -p DEBIAN .${FOLDER} ${into}`,
      `echo ${quote([...fields, ...control].join('\n'))} >DEBIAN/control`,
      `printf '#!/bin/sh\\n%s\\n' ${quote(preinst)} >DEBIAN/preinst; chmod 755 DEBIAN/preinst`,
      ...files.map((file) => `echo ${name} ${version} >.${FOLDER}/${file}`),
      `dpkg-deb -Znone --build . ${into}/${name}.deb`,
    ];
  });
  return lines.join('\n');
}

const install = (packages: readonly MadeUpPackage[]): string =>
  `${buildPackages('/tmp/packages', packages)}\ndpkg --install /tmp/packages/*.deb`;

const MAILER = ['Provides: made-up-mailer', 'Conflicts: made-up-mailer'];

export const PRODUCTION_PACKAGES = install([
  { name: 'newer-here', version: '1.10' },
  { name: 'newer-there', version: '2~rc1' },
  { name: 'library' },
  { name: 'library-dev', control: ['Depends: library (= 1)'] },
  { name: 'our-mailer', control: MAILER, files: ['sendmail'] },
  { name: 'editor' },
  {
    name: 'wrapper',
    files: ['editor'],
    preinst: `dpkg-divert --rename --divert ${FOLDER}/editor.real ${FOLDER}/editor`,
  },
]);

/** A mirror has one version of each real package. A lower number makes the merge replace them while they are in use. */
const OLDER_SYSTEM_STAND_IN = String.raw`sed -Ei '/^Package: (dpkg|libc6|libpam0g|openssh-server|perl-base|sudo|tar)$/,/^$/ s/^Version: .*/&~older/' /var/lib/dpkg/status`;

export const TARGET_PACKAGES = [
  install([
    { name: 'newer-here', version: '1.9', files: ['newer-here', 'obsolete'] },
    { name: 'newer-there', version: '2' },
    { name: 'library', version: '2' },
    { name: 'their-mailer', control: MAILER, files: ['sendmail'] },
    { name: 'their-mailer-extras', control: ['Depends: their-mailer'] },
    { name: 'editor' },
  ]),
  OLDER_SYSTEM_STAND_IN,
].join('\n');

/** It prints `MERGED_PACKAGES` if dpkg and apt are content, and each file is from the right package. */
export const SHOW_PACKAGES = `dpkg --audit; apt-get -qq check; dpkg --verify editor wrapper newer-here library
dpkg-query -W | sed -n /~older/p; cd ${FOLDER}; grep . *`;

export const MERGED_PACKAGES = `editor:wrapper 1
editor.real:editor 1
library:library 1
library-dev:library-dev 1
newer-here:newer-here 1.10
newer-there:newer-there 2
sendmail:our-mailer 1
`;
