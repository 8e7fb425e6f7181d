// Per-file lint rules. Type-aware rules are in `.oxlintrc.json`, because tsgolint uses the native compiler and is ten
// times faster. Prettier enforces formatting, which keeps line counts meaningful.
import js from '@eslint/js';
import reactHooks from 'eslint-plugin-react-hooks';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';
import { codesDecide } from './codes-decide.mjs';
import { plainWords } from './plain-words.mjs';
import { textsInOnePlace } from './texts-in-one-place.mjs';

const CONFIG_FILES = ['**/*.config.ts', '**/*.config.mjs'];
/** These files parse messages from libraries, servers and other programs that provide no error codes. */
const READ_FOREIGN_MESSAGES = [
  'electron/{cli/usage-error,contract/nesting}.ts',
  'electron/engine/base/{files/durable-file,files/explain-yaml,files/validate,secrets/keychain}.ts',
  'electron/engine/{escrow/key/pkcs12,backup/servers/fetch-package}.ts',
  'electron/engine/{backup/core/without-values,proof/readiness/probes/tls}.ts',
  'electron/engine/backup/{layers/unpack-*,sources/s3/s3-faults,formats/mongodump/restore-mongodump}.ts',
  'electron/engine/backup/formats/*/{archive-blocks,pgbackrest-info,sqlite-child,tar}.ts',
  'electron/engine/runbooks/format/{expression,rules/text-rules}.ts',
];

const lines = (max) => ['error', { max, skipBlankLines: true, skipComments: true }];
const size = { 'max-lines': lines(600), complexity: ['error', { max: 25, variant: 'modified' }] };
const longFunction = { 'max-lines-per-function': lines(220) };
const noDefaultExport = { selector: 'ExportDefaultDeclaration', message: 'Use a named export.' };
// A cast at a boundary hides errors that a schema would catch. `as const` and `satisfies` are safe.
const noCast = {
  selector:
    "TSAsExpression[typeAnnotation.type!='TSTypeReference'], TSAsExpression > TSTypeReference[typeName.name!='const']",
  message: 'Parse it with zod, or narrow it.',
};
const noJournalWrite = {
  selector: 'MemberExpression[property.name=/^append(All)?$/]',
  message: 'Only the engine may write to the journal. Call a task that the CLI and the window can share.',
};

export default defineConfig([
  {
    ignores: [
      'assets/**',
      'build/**',
      'release/**',
      '.cache/**',
      'screenshots/**',
      'node_modules/**',
      'test/renderer/harness/dist/**',
    ],
  },
  { linterOptions: { reportUnusedDisableDirectives: 'error', noInlineConfig: true } },
  // Inline comments must not disable oxlint either.
  { rules: { 'no-warning-comments': ['error', { terms: ['oxlint-disable'], location: 'anywhere' }] } },
  js.configs.recommended,
  {
    files: ['**/*.{mjs,cjs,js}'],
    languageOptions: {
      globals: {
        process: 'readonly',
        console: 'readonly',
        fetch: 'readonly',
        AbortController: 'readonly',
        AbortSignal: 'readonly',
        URL: 'readonly',
        Buffer: 'readonly',
        window: 'readonly',
        document: 'readonly',
        blackstart: 'readonly',
        require: 'readonly',
        module: 'writable',
        WebSocket: 'readonly',
        setTimeout: 'readonly',
        clearTimeout: 'readonly',
        setImmediate: 'readonly',
        performance: 'readonly',
      },
    },
    rules: {
      'no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      ...size,
      ...longFunction,
    },
  },
  {
    files: ['**/*.{ts,tsx,mts}'],
    extends: [tseslint.configs.recommended],
    rules: {
      ...size,
      ...longFunction,
      'no-restricted-syntax': ['error', noDefaultExport, noCast],
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/no-non-null-assertion': 'error',
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/no-unused-vars': [
        'error',
        { argsIgnorePattern: '^_', varsIgnorePattern: '^_', destructuredArrayIgnorePattern: '^_' },
      ],
      // Regexes match control characters on purpose, to strip them from tool output.
      'no-control-regex': 'off',
    },
  },
  { files: ['**/*.d.ts'], rules: { '@typescript-eslint/no-unused-vars': 'off' } },
  {
    files: ['{electron,scripts}/**/*.{ts,mjs}'],
    rules: { 'max-lines': lines(500), 'max-lines-per-function': lines(130) },
  },
  {
    files: ['renderer/**/*.{ts,tsx}'],
    extends: [reactHooks.configs.flat.recommended],
    rules: { 'max-lines': lines(400), 'max-lines-per-function': lines(120) },
  },
  // The limit is higher because each `&&` in JSX counts as a branch.
  { files: ['renderer/**/*.tsx'], rules: { complexity: ['error', { max: 35, variant: 'modified' }] } },
  // Length limits do not suit describe blocks, and untyped values in tests are checked by their assertions.
  {
    files: ['test/**/*.{ts,tsx}'],
    rules: {
      'max-lines': 'off',
      'max-lines-per-function': 'off',
    },
  },
  {
    files: ['{electron,scripts}/**/*.ts', 'renderer/**/*.{ts,tsx}'],
    plugins: {
      house: {
        rules: { 'codes-decide': codesDecide, 'plain-words': plainWords, 'texts-in-one-place': textsInOnePlace },
      },
    },
    rules: { 'house/codes-decide': 'error', 'house/plain-words': 'error' },
  },
  { files: READ_FOREIGN_MESSAGES, rules: { 'house/codes-decide': 'off' } },
  {
    files: ['renderer/src/{app,components,screens,wall}/**/*.tsx'],
    rules: { 'house/texts-in-one-place': 'error' },
  },
  {
    files: ['electron/cli/**/*.ts', 'electron/engine/console/window/*.ts'],
    rules: { 'no-restricted-syntax': ['error', noDefaultExport, noCast, noJournalWrite] },
  },
  { files: CONFIG_FILES, rules: { 'no-restricted-syntax': 'off' } },
]);
