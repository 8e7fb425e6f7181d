/** Reads the fields of each command's JSON output from the types of the values that it passes to `terminal.document`. */
import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../../scripts/places.mjs';

export interface Field {
  /** Ends in `[]` for an array, and in `?` if the field may be absent. */
  label: string;
  /** The fields of an object, or of an array's elements, in each variant of the document. Only one level is read. */
  shapes: string[][];
}

/** Where a command's handler is set. */
export interface HandlerLocation {
  file: string;
  line: number;
}

const CLI = join(ROOT, 'electron', 'cli').replaceAll('\\', '/');

const OPTIONS: ts.CompilerOptions = {
  strict: true,
  noEmit: true,
  allowImportingTsExtensions: true,
  module: ts.ModuleKind.NodeNext,
  lib: ['lib.es2024.d.ts'],
  types: ['node'],
  typeRoots: [join(ROOT, 'node_modules', '@types')],
};

/** Skips libraries that no output type depends on, because parsing them takes seconds. */
function createHost(): ts.CompilerHost {
  const host = ts.createCompilerHost(OPTIONS);
  const cache = ts.createModuleResolutionCache(ROOT, (name) => name, OPTIONS);
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  host.resolveModuleNameLiterals = (literals, from) =>
    literals.map(({ text }) =>
      text.startsWith('.') || ['zod', 'commander'].includes(text)
        ? ts.resolveModuleName(text, from, OPTIONS, host, cache)
        : { resolvedModule: undefined },
    );
  return host;
}

/** Skips properties and methods, which are slow to resolve, unless they are the exports of a lazy import. */
function mayNameFunction(name: ts.Identifier): boolean {
  const { parent } = name;
  if (ts.isPropertyAccessExpression(parent) && parent.name === name)
    return parent.expression.getText().startsWith('(await import(');
  return !((ts.isBindingElement(parent) || ts.isPropertyAssignment(parent)) && parent.name === name);
}

function findAll<T extends ts.Node>(node: ts.Node, test: (one: ts.Node) => one is T, found: T[] = []): T[] {
  if (test(node)) found.push(node);
  node.forEachChild((child) => void findAll(child, test, found));
  return found;
}

function methodCalls(node: ts.Node, method: RegExp): { name: ts.Node; argument: ts.Expression }[] {
  return findAll(node, ts.isCallExpression).flatMap(({ expression, arguments: [argument] }) =>
    ts.isPropertyAccessExpression(expression) && method.test(expression.name.text) && argument !== undefined
      ? [{ name: expression.name, argument }]
      : [],
  );
}

/** Returns a function that lists the documents that a handler can print, each as its fields. */
export function createFieldReader(files: readonly string[]): (at: HandlerLocation) => Field[][] {
  const program = ts.createProgram(files, OPTIONS, createHost());
  const checker = program.getTypeChecker();

  /** Returns the handler and every function of the command line that it uses, directly or indirectly. */
  function reachableFrom(handler: ts.Node): Set<ts.Node> {
    const reached = new Set([handler]); // The loop also visits nodes added during iteration.
    for (const node of reached)
      for (const name of findAll(node, ts.isIdentifier).filter(mayNameFunction)) {
        const symbol = checker.getSymbolAtLocation(name);
        const isImported = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
        const declared = (isImported ? checker.getAliasedSymbol(symbol) : symbol)?.valueDeclaration;
        if (declared?.getSourceFile().fileName.startsWith(CLI) !== true) continue;
        if (ts.isFunctionDeclaration(declared)) reached.add(declared);
      }
    return reached;
  }

  /** Merges the members of a union. A field that some members lack is optional. */
  function fieldsOf(type: ts.Type, isNested: boolean): Field[] {
    const members = (type.isUnion() ? type.types : [type]).filter(
      (one) => (one.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0 && !checker.isArrayLikeType(one),
    );
    const properties = Map.groupBy(
      members.flatMap((one) => one.getProperties()),
      ({ name }) => name,
    );
    return [...properties].map(([name, symbols]) => {
      const isOptional =
        symbols.length < members.length || symbols.some(({ flags }) => (flags & ts.SymbolFlags.Optional) !== 0);
      if (isNested) return { label: `${name}${isOptional ? '?' : ''}`, shapes: [] };
      const types = symbols.map((symbol) => checker.getTypeOfSymbol(symbol));
      // JSON omits a field whose value is undefined.
      const values = types
        .filter(({ flags }) => (flags & ts.TypeFlags.Undefined) === 0)
        .map((one) => one.getNonNullableType());
      const elements = values.map((value) => (checker.isArrayLikeType(value) ? value.getNumberIndexType() : undefined));
      const objects = values.map((value, index) => fieldsOf(elements[index] ?? value, true).map(({ label }) => label));
      return {
        label: `${name}${elements[0] === undefined ? '' : '[]'}${isOptional || values.length < types.length ? '?' : ''}`,
        shapes: objects.filter((labels) => labels.length > 0),
      };
    });
  }

  return ({ file, line }) => {
    const source = program.getSourceFile(file);
    const handler =
      source &&
      methodCalls(source, /^handle/u).find(
        ({ name }) => source.getLineAndCharacterOfPosition(name.end).line + 1 === line,
      );
    if (handler === undefined) throw new Error(`no handler at ${file}:${line}`);
    return [...reachableFrom(handler.argument)]
      .flatMap((node) => methodCalls(node, /^document$/u))
      .map(({ argument }) => {
        const type = checker.getTypeAtLocation(argument);
        const isUntyped = type
          .getProperties()
          .some((one) => (checker.getTypeOfSymbol(one).flags & ts.TypeFlags.Any) !== 0);
        const fields = fieldsOf(type, false);
        if (fields.length === 0 || isUntyped)
          throw new Error(`the type of ${argument.getText()} in ${file} is unknown`);
        return fields;
      });
  };
}
