import { join, sep } from "node:path";
import type { BindingElement, Node, ParameterDeclaration } from "typescript/ast";
import * as is from "typescript/ast/is";
import { API, type Checker, type NodeHandle } from "typescript/sync";

export interface ErrorCodes {
  /** Codes passed to `new StalewatchError`, or to `super` in a subclass. */
  readonly codes: ReadonlySet<string>;
  /** Reasons of an `ApiError`, thrown or compared. */
  readonly reasons: ReadonlySet<string>;
  /** The `code` of an error response from an HTTP listener. */
  readonly statuses: ReadonlySet<string>;
  /** Expressions without a known text: reasons from the API server, or code that this analysis does not support. */
  readonly open: ReadonlySet<string>;
}

/** Finds every error code that the sources in `folder` can throw. Follows constants and parameters with the type checker. */
export function errorCodesOf(root: string, folder: string, tsconfig: string): ErrorCodes {
  const api = new API({ cwd: root });
  try {
    const [project] = api.createSnapshot({ openProjects: [join(root, tsconfig)] }).getProjects();
    if (!project) throw new Error(`${tsconfig} defines no project`);
    const { checker, program } = project;
    const files = program.getSourceFileNames().filter((name) => name.startsWith(join(root, folder) + sep));
    const nodes = files.flatMap((name) => [...walk(program.getSourceFile(name))]);
    const calls = nodes.filter((node) => is.isCallExpression(node));
    const open = new Set<string>();
    const all = (expressions: readonly (Node | undefined)[]): Set<string> => {
      return new Set(expressions.flatMap((expression) => (expression ? texts(expression) : [])));
    };
    /** Returns all texts that an expression can have. */
    const texts = (node: Node): string[] => {
      const type = checker.getTypeAtLocation(node);
      const literals = (type?.isUnionType() ? (type.getTypes() ?? []) : [type]).map((one) => {
        return one?.isStringLiteralType() ? one.value : undefined;
      });
      if (literals.every((text) => text !== undefined)) return literals;
      const sources = originsOf(node, checker, calls);
      if (sources.length === 0) open.add(node.getText());
      return sources.flatMap(texts);
    };
    return {
      codes: all(nodes.map(codeIn)),
      reasons: all([...nodes.flatMap((node) => reasonsIn(node, checker, calls)), ...calls.flatMap(comparedReasons)]),
      statuses: all(calls.map((call) => (call.expression.getText() === "sendError" ? call.arguments[2] : undefined))),
      open,
    };
  } finally {
    api.close();
  }
}

function codeIn(node: Node): Node | undefined {
  if (is.isNewExpression(node) && node.expression.getText() === "StalewatchError") return node.arguments?.[0];
  if (!is.isCallExpression(node) || node.expression.getText() !== "super") return undefined;
  const subclass = ancestor(node, is.isClassDeclaration);
  const extended = subclass?.heritageClauses?.flatMap(({ types }) => types.map((type) => type.getText())) ?? [];
  // `ApiError` derives its code from its reason.
  return extended.includes("StalewatchError") && subclass?.name?.text !== "ApiError" ? node.arguments[0] : undefined;
}

function reasonsIn(node: Node, checker: Checker, calls: readonly Node[]): readonly Node[] {
  if (!is.isNewExpression(node) || node.expression.getText() !== "ApiError") return [];
  /** Follows spreads and parameters. Returns the options themselves if their reason is unknown. */
  const reasonsOf = (options: Node): readonly Node[] => {
    const reason = propertyOf(options, "reason");
    if (reason) return [reason];
    const sources = is.isObjectLiteralExpression(options)
      ? options.properties.flatMap((property) => (is.isSpreadAssignment(property) ? [property.expression] : []))
      : originsOf(options, checker, calls);
    return sources.length > 0 ? sources.flatMap(reasonsOf) : [options];
  };
  return (node.arguments ?? []).flatMap(reasonsOf);
}

/** Returns the value of a property if `node` is an object literal. */
function propertyOf(node: Node, name: string): Node | undefined {
  if (!is.isObjectLiteralExpression(node)) return undefined;
  for (const property of node.properties) {
    if (is.isSpreadAssignment(property) || property.name?.getText() !== name) continue;
    return is.isPropertyAssignment(property) ? property.initializer : property.name;
  }
  return undefined;
}

/** Returns the reasons that a predicate compares with. */
function comparedReasons(call: Node): readonly Node[] {
  return is.isCallExpression(call) && call.expression.getText() === "hasReason" ? call.arguments.slice(1) : [];
}

/** Returns the expressions that `node` gets its value from, or none if they are unknown. */
function originsOf(node: Node, checker: Checker, calls: readonly Node[]): readonly Node[] {
  if (is.isParenthesizedExpression(node)) return [node.expression];
  if (is.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse];
  if (is.isBinaryExpression(node)) return [node.left, node.right];
  if (is.isCallExpression(node)) return returnsOf(declarationOf(node.expression, checker));
  if (is.isElementAccessExpression(node)) return valuesOf(declarationOf(node.expression, checker));
  const declaration = declarationOf(node, checker);
  if (declaration && is.isVariableDeclaration(declaration))
    return declaration.initializer ? [declaration.initializer] : [];
  if (declaration && is.isBindingElement(declaration)) return propertiesFor(declaration, checker, calls);
  return declaration && is.isParameterDeclaration(declaration) ? argumentsFor(declaration, checker, calls) : [];
}

function declarationOf(node: Node, checker: Checker): Node | undefined {
  const inShorthand = node.parent && is.isShorthandPropertyAssignment(node.parent);
  const symbol = inShorthand
    ? checker.getShorthandAssignmentValueSymbol(node.parent)
    : checker.getSymbolAtLocation(node);
  const handle: NodeHandle | undefined = symbol?.valueDeclaration ?? symbol?.declarations[0];
  return handle?.resolve();
}

function returnsOf(declaration: Node | undefined): readonly Node[] {
  return [...walk(declaration)].flatMap((node) => {
    return is.isReturnStatement(node) && node.expression ? [node.expression] : [];
  });
}

/** Returns the values of a constant object. */
function valuesOf(declaration: Node | undefined): readonly Node[] {
  if (!declaration || !is.isVariableDeclaration(declaration) || !declaration.initializer) return [];
  if (!is.isObjectLiteralExpression(declaration.initializer)) return [];
  return declaration.initializer.properties.flatMap((one) => (is.isPropertyAssignment(one) ? [one.initializer] : []));
}

/** Returns the arguments that callers pass for a parameter. */
function argumentsFor(parameter: ParameterDeclaration, checker: Checker, calls: readonly Node[]): readonly Node[] {
  const callee = parameter.parent;
  if (!is.isFunctionDeclaration(callee)) return [];
  const place = callee.parameters.indexOf(parameter);
  return calls.flatMap((call) => {
    if (!is.isCallExpression(call) || call.expression.getText() !== callee.name?.text) return [];
    const argument = call.arguments[place];
    return argument && declarationOf(call.expression, checker) === callee ? [argument] : [];
  });
}

/** Returns the values that callers pass for a property of a parameter that is destructured. */
function propertiesFor(element: BindingElement, checker: Checker, calls: readonly Node[]): readonly Node[] {
  const parameter = element.parent.parent;
  if (!is.isParameterDeclaration(parameter)) return [];
  return argumentsFor(parameter, checker, calls).flatMap(
    (options) => propertyOf(options, element.name?.getText() ?? "") ?? [],
  );
}

function ancestor<T extends Node>(node: Node, fits: (node: Node) => node is T): T | undefined {
  for (let at: Node | undefined = node.parent; at; at = at.parent) if (fits(at)) return at;
  return undefined;
}

function* walk(node: Node | undefined): Generator<Node> {
  if (!node) return;
  yield node;
  const children: Node[] = [];
  node.forEachChild((child) => void children.push(child));
  for (const child of children) yield* walk(child);
}
