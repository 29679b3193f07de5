import type { DrainRecord } from '../observation.ts';

/** Describes a drain: when it began, and the first three pods that can't be evicted, each with the API server's reason. */
export function describeDrain({ since, refused }: DrainRecord): string {
  const pods = refused.slice(0, 3).map(({ pod, because }) => `${pod}: ${because}`);
  const more = refused.length > pods.length ? [`${refused.length - pods.length} more`] : [];
  return [`since ${since}`, [...pods, ...more].join('; ')].filter((part) => part !== '').join(': ');
}

/** Returns `1 pod is left` or `3 pods are left`. */
export function podsLeft(pods: readonly string[]): string {
  return pods.length === 1 ? '1 pod is left' : `${pods.length} pods are left`;
}
