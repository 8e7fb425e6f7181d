/** Builds the environment for tools from a short allowlist, excluding variables that can inject code. */
import { EngineError } from '../../../contract/errors.ts';
import { isNetworkVariable } from '../platform/network-environment.ts';
import { pathRules } from '../platform/paths.ts';

/** Every tool inherits these and the network settings, if set. The runbook's `env_pass` extends the list. */
const INHERITED = ['PATH', 'HOME', 'USER', 'LANG', 'TZ', 'TMPDIR', 'TERM'];
const INHERITED_PREFIX = 'LC_';
/** Windows programs need these to start and to find their settings. */
const INHERITED_WINDOWS = [
  'SYSTEMROOT',
  'SYSTEMDRIVE',
  'WINDIR',
  'COMSPEC',
  'PATHEXT',
  'TEMP',
  'TMP',
  'PROGRAMDATA',
  'PROGRAMFILES',
  'USERNAME',
  'USERPROFILE',
  'HOMEDRIVE',
  'HOMEPATH',
  'APPDATA',
  'LOCALAPPDATA',
];
/** An app launched from Finder has only the system folders on its PATH. */
const HOMEBREW_FOLDERS = ['/opt/homebrew/bin', '/usr/local/bin'];

/** Variables that make a loader, shell or language runtime execute code before the tool starts. */
const CODE_LOADING = [
  /^LD_/u,
  /^DYLD_/u,
  /^GCONV_PATH$/u,
  /^GLIBC_TUNABLES$/u,
  /^NODE_(?!EXTRA_CA_CERTS$)/u,
  /^ELECTRON_/u,
  /^BLACKSTART_/u,
  /^BASH_ENV$/u,
  /^ENV$/u,
  /^BASH_FUNC_/u,
  /^SHELLOPTS$/u,
  /^BASHOPTS$/u,
  /^PS4$/u,
  /^PROMPT_COMMAND$/u,
  /^IFS$/u,
  /^ZDOTDIR$/u,
  /^PYTHON(?:PATH|HOME|STARTUP|INSPECT|BREAKPOINT)$/u,
  /^PERL5?(?:LIB|OPT|DB)$/u,
  /^RUBY(?:OPT|LIB)$/u,
  /^(?:_JAVA_OPTIONS|JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|CLASSPATH)$/u,
  /^GIT_(?:SSH|SSH_COMMAND|EXEC_PATH|PAGER|EDITOR|EXTERNAL_DIFF|CONFIG.*)$/u,
];

export function canInjectCode(name: string): boolean {
  return CODE_LOADING.some((pattern) => pattern.test(name.toUpperCase()));
}

/**
 * Returns the variables that a tool inherits from `processEnv`. A step's `env` is applied on top.
 * @param envPass additional names from the runbook's `env_pass`
 * @throws EngineError `refused` if `envPass` includes a variable that can inject code
 */
export function toolEnvironment(
  processEnv: Readonly<Record<string, string | undefined>>,
  envPass: readonly string[],
  platform: NodeJS.Platform = process.platform,
): Record<string, string> {
  for (const name of envPass) {
    if (canInjectCode(name)) {
      throw new EngineError(
        'refused',
        `The variable ${name} cannot be passed to tools, because it can be used to inject code.`,
        { hint: `Remove ${name} from the env_pass field.` },
      );
    }
  }
  const spelled = (name: string): string => (platform === 'win32' ? name.toUpperCase() : name);
  const names = new Set([...INHERITED, ...envPass.map(spelled), ...(platform === 'win32' ? INHERITED_WINDOWS : [])]);
  const environment: Record<string, string> = {};
  for (const [name, value] of Object.entries(processEnv)) {
    if (value === undefined) continue;
    const known = spelled(name);
    if (names.has(known) || known.startsWith(INHERITED_PREFIX) || isNetworkVariable(known)) environment[known] = value;
  }
  if (environment['PATH'] !== undefined)
    environment['PATH'] = pathFolders(withHomebrew(environment['PATH'], platform), process.cwd(), platform).join(
      pathRules(platform).delimiter,
    );
  return environment;
}

/** Appends the Homebrew folders to the PATH on macOS. */
export function withHomebrew(path: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'darwin' ? [...new Set([...path.split(':'), ...HOMEBREW_FOLDERS])].join(':') : path;
}

/** Returns the absolute folders of a PATH in order. Empty entries, relative entries and `cwd` are skipped. */
export function pathFolders(path: string, cwd: string, platform: NodeJS.Platform = process.platform): string[] {
  const rules = pathRules(platform);
  return (platform === 'win32' ? path.replaceAll('"', '') : path) // Windows allows quoted PATH entries.
    .split(rules.delimiter)
    .filter((folder) => rules.isAbsolute(folder) && rules.relative(folder, cwd) !== '');
}
