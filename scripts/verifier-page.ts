/** Builds the auditor's verifier: one HTML file that contains its script and styles, so it works from `file://`. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { normalizePath, type Plugin } from 'vite';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const PAGE = join(ROOT, 'electron/verifier/page');
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8').replaceAll('\r\n', '\n');

/** The file is passed on alone, so it must carry the licences of its libraries. */
function licenses(moduleIds: readonly string[]): string {
  const folders = moduleIds.flatMap((id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/u.exec(normalizePath(id)) ?? []);
  return [...new Set(folders)]
    .sort()
    .map((folder) => `/*\n${folder.split('/node_modules/').at(-1)}\n\n${read(folder, 'LICENSE')}*/\n`)
    .join('');
}

/** The script is not minified, so an auditor's IT department can read it. */
async function bundleScript(): Promise<string> {
  const { output } = await build({
    input: join(PAGE, 'main.ts'),
    cwd: ROOT,
    write: false,
    transform: { target: 'es2022' },
    output: { format: 'es', codeSplitting: false, comments: false },
  });
  const [{ code, moduleIds }] = output;
  // The HTML parser reacts to these sequences even inside a script.
  return `\n${code}${licenses(moduleIds)}`.replaceAll(/<(?=!--|\/script)/giu, '\\x3C');
}

export function verifierPage(): Plugin {
  return {
    name: 'blackstart-verifier',
    async generateBundle() {
      const script = await bundleScript();
      const style = read(ROOT, 'renderer/src/theme/tokens.css') + read(PAGE, 'verifier.css');
      const allow = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`;
      const parts: Record<string, string> = {
        policy: `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src ${allow(script)}; style-src ${allow(style)}; form-action 'none'; base-uri 'none'">`,
        style: `<style>${style}</style>`,
        script: `<script type="module">${script}</script>`,
      };
      const source = read(PAGE, 'verifier.html').replaceAll(
        /<!-- (\w+) -->/gu,
        (comment, name: string) => parts[name] ?? comment,
      );
      this.emitFile({ type: 'asset', fileName: 'verifier.html', source });
    },
  };
}
