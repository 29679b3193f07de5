import { isDeepStrictEqual } from 'node:util';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import {
  parseAcceptedDeclaration,
  parseDeclaration,
  type DeclarationParseResult,
  type VersionsAndDefaults,
} from '../../cluster/declaration/parse/parse.ts';
import type { Problem } from '../../cluster/declaration/problems/problem.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Declarations as StoredDeclarations, StoredDeclaration } from '../store/declarations.ts';

export interface AcceptedRevision {
  declaration: Declaration;
  revision: number;
}

/** Reads accepted declarations by revision. Each revision is parsed only once, because a revision never changes. */
export interface AcceptedDeclarations {
  /** @throws CkeError DeclarationMissing, DeclarationRefused */
  get(cluster: string, revision: number | 'latest'): Promise<AcceptedRevision>;
}

/** For each cluster the latest revision and the one before it are cached. */
const keptPerCluster = 2;

export function acceptedDeclarations(stored: Pick<StoredDeclarations, 'get'>): AcceptedDeclarations {
  const parsed = new Map<string, (AcceptedRevision & { found: StoredDeclaration })[]>();
  return {
    async get(cluster, revision) {
      const cached = parsed.get(cluster)?.find((one) => one.revision === revision);
      if (cached) return cached;
      const found = await stored.get(cluster, revision);
      if (found === undefined) throw declarationMissingError(cluster, revision);
      // Compare the whole content: after the management etcd is restored from a backup, the same revision number may have a different
      // text.
      const same = parsed.get(cluster)?.find((one) => isDeepStrictEqual(one.found, found));
      if (same) return same;
      const accepted = { declaration: declarationOf(cluster, found), revision: found.revision, found };
      const others = (parsed.get(cluster) ?? []).filter((one) => one.revision !== accepted.revision);
      parsed.set(cluster, [accepted, ...others].slice(0, keptPerCluster));
      return accepted;
    },
  };
}

/**
 * Parses a stored revision, and attaches its trusted CAs. The revision is not validated again against the rules of this release.
 * @throws CkeError DeclarationRefused if this release can't read the revision's format
 */
export function declarationOf(
  cluster: string,
  { trust, ...accepted }: Pick<StoredDeclaration, 'text' | 'kubernetesVersion' | 'etcd' | 'defaults' | 'trust'>,
): Declaration {
  const parsed = parseAcceptedDeclaration(accepted);
  if (parsed.outcome === 'refused')
    throw declarationRefusedError(parsed.problems, {
      message: `${cluster}: this release can’t read the accepted declaration`,
      fix: 'use the release that accepted it, or a newer one',
    });
  return { ...parsed.declaration, ...(trust && { trust }) };
}

/** Parses a stored revision without its trusted CAs (`trust`), so that the result can be compared with a declaration file. */
export function declarationWithoutTrustedCas(
  cluster: string,
  { trust: _trust, ...rest }: StoredDeclaration,
): Declaration {
  return declarationOf(cluster, rest);
}

export interface NextDeclaration {
  cluster: string;
  /** The revision in force; undefined for a new cluster. */
  latest: StoredDeclaration | undefined;
  /** The text of the new declaration, as the user wrote it. */
  text: string;
}

/** Validates a text as the next revision, by this release's rules. Versions and defaults that the text omits keep their current values. */
export function parseNextRevision({ cluster, latest, text }: NextDeclaration): DeclarationParseResult {
  if (latest === undefined) return parseDeclaration(text);
  return parseDeclaration(text, versionsInForce(cluster, latest));
}

/** Returns the Kubernetes version, etcd version and generation of defaults in force. The next revision inherits those that it omits. */
export function versionsInForce(cluster: string, latest: StoredDeclaration): VersionsAndDefaults {
  const { kubernetes_version: kubernetesVersion, defaults } = declarationOf(cluster, latest);
  return { kubernetesVersion, defaults, ...(latest.etcd !== undefined && { etcd: latest.etcd }) };
}

/** Validates a new text by this release's rules. @throws CkeError DeclarationRefused with every problem */
export function requireValidDeclaration(next: NextDeclaration): Declaration {
  const parsed = parseNextRevision(next);
  if (parsed.outcome === 'accepted') return parsed.declaration;
  throw invalidDeclarationError(next.cluster, parsed.problems);
}

/**
 * Validates an accepted text after this program has edited it to replace a node. Problems that the text had before the edit are ignored,
 * so that a rule from a later release can't prevent the replacement of a dead control plane.
 * @param describePath names the place of a problem in the error, for a reader who has not written the text
 * @throws CkeError DeclarationRefused with the problems that the edit introduced
 */
export function requireValidEdit(
  { cluster, latest, text }: NextDeclaration,
  describePath = (path: string) => path,
): Declaration {
  const parsed = parseNextRevision({ cluster, latest, text });
  if (parsed.outcome === 'accepted') return parsed.declaration;
  const before = latest && parseNextRevision({ cluster, latest, text: latest.text });
  const inherited = new Set(before?.outcome === 'refused' ? before.problems.map(problemKey) : []);
  const introduced = parsed.problems.filter((problem) => !inherited.has(problemKey(problem)));
  if (introduced.length === 0) return declarationOf(cluster, { ...latest, text });
  throw invalidDeclarationError(
    cluster,
    introduced.map((problem) => ({ ...problem, path: describePath(problem.path) })),
  );
}

const problemKey = ({ code, path }: Problem): string => `${code} ${path}`;

function invalidDeclarationError(cluster: string, problems: Problem[]): CkeError {
  return declarationRefusedError(problems, {
    message: `${cluster}: the declaration has ${problems.length === 1 ? '1 problem' : `${problems.length} problems`}`,
    fix: 'cke-client validate FILE lists all problems',
  });
}

function declarationRefusedError(problems: Problem[], wording: { message: string; fix: string }): CkeError {
  return new CkeError({
    code: 'DeclarationRefused',
    ...wording,
    got: problems
      .map(({ path, want }) => `${path}: want ${want}`)
      .join('; ')
      .slice(0, 1000),
    remedy: 'never',
  });
}

/** Builds the error for a cluster that has no declaration, or for a revision that is no longer stored. */
export function declarationMissingError(cluster: string, revision: number | 'latest'): CkeError {
  return new CkeError({
    code: 'DeclarationMissing',
    message:
      revision === 'latest' ? `${cluster} has no declaration yet` : `${cluster} has no revision ${revision} any more`,
    fix: 'cke-client apply cluster.yaml',
    remedy: 'never',
  });
}
