// The project's own lint rules, as an oxlint plugin. `.oxlintrc.json` says where each one applies.
import { codesDecide } from './codes-decide.mjs';
import { noTupleDeclaration } from './no-tuple-declaration.mjs';
import { plainWords } from './plain-words.mjs';
import { textsInOnePlace } from './texts-in-one-place.mjs';

/**
 * Returns a rule that reports every node that the selector matches.
 * @param {string} selector
 * @param {string} message
 * @returns {import('@oxlint/plugins').Rule}
 */
function forbid(selector, message) {
  return { create: (context) => ({ [selector]: (node) => context.report({ node, message }) }) };
}

export default {
  meta: { name: 'house' },
  rules: {
    'codes-decide': codesDecide,
    'named-exports': forbid('ExportDefaultDeclaration', 'Use a named export.'),
    'no-journal-write': forbid(
      'MemberExpression[property.name=/^append(All)?$/]',
      'Only the engine may write to the journal. Call a task that the CLI and the window can share.',
    ),
    'no-literal-spread': forbid(
      ':matches(SpreadElement, JSXSpreadAttribute) > :matches(ObjectExpression, ArrayExpression)',
      'List the entries directly, or give the group a name.',
    ),
    'no-tuple-declaration': noTupleDeclaration,
    'plain-words': plainWords,
    'texts-in-one-place': textsInOnePlace,
  },
};
