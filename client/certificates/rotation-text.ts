import type { RotationProgress } from '../../workflows/contracts.ts';

const maxListed = 3;

/** Formats a rotation's stage and its unmet conditions as one line. `subject` names the CA or key that is rotated. */
export function rotationLine(subject: string, { stage, from, to, direction, missing, more }: RotationProgress): string {
  const transition = from === undefined ? '' : ` (${from} → ${to}${direction === 'back' ? ', rolling back' : ''})`;
  const rest = Math.max(0, missing.length - maxListed) + more;
  const unmet = [...missing.slice(0, maxListed), ...(rest > 0 ? [`${rest} more`] : [])].join('; ');
  return `${subject}${transition}: ${stage}${unmet === '' ? '' : `, waiting for: ${unmet}`}`;
}
