// What the compiler does not see, one file at a time. Rules that need types are in `.oxlintrc.json`: tsgolint has them from the native
// compiler in a tenth of the time. The form of the code is Prettier's, so that lines can be counted honestly.
import js from '@eslint/js';
import reactHooks from 'eslint-plugin-react-hooks';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';
import { codesDecide } from './codes-decide.mjs';
import { plainWords } from './plain-words.mjs';
import { textsInOnePlace } from './texts-in-one-place.mjs';

const CONFIG_FILES = ['**/*.config.ts', '**/*.config.mjs'];
/** These read the messages of libraries, servers and other programs, which give no code. */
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
const noDefaultExport = { selector: 'ExportDefaultDeclaration', message: 'Export by name.' };
// A cast over a boundary hides what a schema would find; `as const` and `satisfies` claim nothing.
const noCast = {
  selector:
    "TSAsExpression[typeAnnotation.type!='TSTypeReference'], TSAsExpression > TSTypeReference[typeName.name!='const']",
  message: 'Parse it with zod, or narrow it.',
};
const noJournalWrite = {
  selector: 'MemberExpression[property.name=/^append(All)?$/]',
  message: 'Only the engine writes the journal. Call a task, which terminal and window then share.',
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
  // A comment that silences oxlint would be another such line.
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
      // Output of tools is cleaned of control characters: expressions name them on purpose.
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
  // Each `&&` of a component's markup counts as a branch.
  { files: ['renderer/**/*.tsx'], rules: { complexity: ['error', { max: 35, variant: 'modified' }] } },
  // A describe block is a chapter, not a function; what a test reads untyped, its expectation checks.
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
