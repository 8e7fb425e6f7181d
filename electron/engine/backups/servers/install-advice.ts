/** Platform-specific instructions for installing a missing database server. */
import { tryReadText } from '../../base/files/file-access.ts';
import { pinnedBuilds, seriesOf } from './pinned-builds.ts';

const IN_WSL = 'On Windows, run Blackstart in WSL for this.';

type SystemFamily = 'debian' | 'redhat' | 'macos' | 'windows' | 'other';

function systemFamily(): SystemFamily {
  if (process.platform === 'darwin') return 'macos';
  if (process.platform === 'win32') return 'windows';
  const release = tryReadText('/etc/os-release') ?? '';
  if (/^ID(?:_LIKE)?=.*(?:debian|ubuntu)/mu.test(release)) return 'debian';
  return /^ID(?:_LIKE)?=.*(?:fedora|rhel)/mu.test(release) ? 'redhat' : 'other';
}

/**
 * @param major The required version. If omitted, any version is accepted.
 * @param fit A dump also restores into a newer server, but a physical backup needs the exact version.
 */
export function postgresAdvice(major?: number, fit: 'exact' | 'or-newer' = 'exact'): string {
  const builds = pinnedBuilds('postgres');
  const build =
    major === undefined
      ? builds.at(-1)
      : builds.find((one) => one.major === major || (fit === 'or-newer' && one.major > major));
  return build === undefined
    ? installPostgresAdvice(major ?? 18)
    : `Run \`blackstart kit add postgres@${build.major}\` while online, or add \`--from FOLDER\` if the packages are on a USB drive.`;
}

export function installPostgresAdvice(major: number): string {
  return {
    debian: `Run \`sudo apt install postgresql-${major}\`. This may require the PostgreSQL project's apt repository.`,
    redhat: `Run \`sudo dnf install postgresql${major}-server postgresql${major}-contrib\`. This may require the PostgreSQL project's yum repository.`,
    macos: `Run \`brew install postgresql@${major}\`.`,
    windows: IN_WSL,
    other: `Install PostgreSQL ${major}, and add the folder that contains initdb to the PATH.`,
  }[systemFamily()];
}

/** Returns null if no build of this series is available. */
export function mySqlAdvice(series: string): string | null {
  const isPinned = pinnedBuilds('mysql').some(({ version }) => seriesOf('mysql', version) === series);
  return isPinned ? `Run \`blackstart kit add mysql@${series}\` while online.` : null;
}

export function mariaDbAdvice(): string {
  return (
    {
      debian: 'Run `sudo apt install mariadb-server`.',
      redhat: 'Run `sudo dnf install mariadb-server`.',
      macos: 'Run `brew install mariadb`.',
      windows: IN_WSL,
      other: 'Install the mariadb-server or mariadb package.',
    }[systemFamily()] + containerAdvice('mariadb@11.8')
  );
}

export function mongoDbAdvice(): string {
  if (process.platform === 'win32') return IN_WSL;
  if (process.platform === 'darwin') return 'Run `brew install mongodb/brew/mongodb-community`.';
  return `Run \`micromamba create -p ~/mongodb -c conda-forge mongodb mongo-tools\` and add ~/mongodb/bin to the PATH, or install MongoDB's mongodb-org package.${containerAdvice('mongodb@8.0')}`;
}

/** Returns a sentence with a leading space, or an empty string on platforms without container support. */
export function postgresImageAdvice(major: number): string {
  return process.platform === 'linux'
    ? ` To restore with your own server's image, run \`blackstart kit add postgres@${major} --container docker --image IMAGE\`.`
    : '';
}

function containerAdvice(server: string): string {
  return process.platform === 'linux' ? ` With Docker: \`blackstart kit add ${server} --container docker\`.` : '';
}
