/** The environment of tools: a short list of inherited variables, and nothing that loads foreign code into a tool. */
import { EngineError } from '../../../contract/errors.ts';
import { isNetworkVariable } from '../../../contract/network-environment.ts';
import { pathRules } from '../platform/paths.ts';

/** Every tool gets these and the ways to the network, as far as they are set; `env_pass` of the runbook adds to them. */
const INHERITED = ['PATH', 'HOME', 'USER', 'LANG', 'TZ', 'TMPDIR', 'TERM'];
const INHERITED_PREFIX = 'LC_';
/** Without these, Windows programs do not start, or do not find their settings. */
const INHERITED_WINDOWS = [
  ...['SYSTEMROOT', 'SYSTEMDRIVE', 'WINDIR', 'COMSPEC', 'PATHEXT', 'TEMP', 'TMP', 'PROGRAMDATA', 'PROGRAMFILES'],
  ...['USERNAME', 'USERPROFILE', 'HOMEDRIVE', 'HOMEPATH', 'APPDATA', 'LOCALAPPDATA'],
];
/** An app that is opened in the Finder has only the system's folders on its PATH. */
const HOMEBREW_FOLDERS = ['/opt/homebrew/bin', '/usr/local/bin'];

/** Variables with which a loader, a shell or a language runtime runs code before the tool's own. */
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

/** Whether a variable of that name can make a tool run foreign code. */
export function canInjectCode(name: string): boolean {
  return CODE_LOADING.some((pattern) => pattern.test(name.toUpperCase()));
}

/**
 * What a tool inherits from `processEnv`; a step's own `env` comes on top.
 * @param envPass further names, from the runbook's `env_pass`
 * @throws EngineError `refused` when `envPass` names a variable that can load foreign code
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
        `The variable ${name} must not be passed to tools, because it can make them run other code.`,
        { hint: `Remove ${name} from the field env_pass.` },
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

/** On macOS, the PATH with Homebrew's folders at its end. */
export function withHomebrew(path: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'darwin' ? [...new Set([...path.split(':'), ...HOMEBREW_FOLDERS])].join(':') : path;
}

/** The absolute folders of a PATH in order; an empty or relative entry and `cwd` itself are left out. */
export function pathFolders(path: string, cwd: string, platform: NodeJS.Platform = process.platform): string[] {
  const rules = pathRules(platform);
  return (platform === 'win32' ? path.replaceAll('"', '') : path) // Windows allows quotes around a folder
    .split(rules.delimiter)
    .filter((folder) => rules.isAbsolute(folder) && rules.relative(folder, cwd) !== '');
}
